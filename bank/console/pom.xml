<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.cutline</groupId>
    <artifactId>cutline</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cutline-console</artifactId>

  <name>Cutline: console</name>
  <description>A web page that shows a live bank, a log or a simulation</description>

  <properties>
    <test.parallel>true</test.parallel>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-bank</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-simulation</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-trace</artifactId>
    </dependency>
    <dependency>
      <groupId>io.javalin</groupId>
      <artifactId>javalin</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <scope>runtime</scope>
    </dependency>

  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}/teaching/lessons</directory>
        <targetPath>cutline/console/lessons</targetPath>
      </resource>
    </resources>
  </build>
</project>
