<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.cutline</groupId>
    <artifactId>cutline</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cutline-chaos</artifactId>

  <name>Cutline: chaos</name>
  <description>Kills the processes of a real bank; verification/chaos runs it</description>

  <properties>
    <program.phase>package</program.phase>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-cli</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.cutline</groupId>
          <artifactId>cutline-cli</artifactId>
          <version>${project.version}</version>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.cutline</groupId>
          <artifactId>cutline-api</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.cutline</groupId>
          <artifactId>cutline-prerequisites</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.cutline</groupId>
          <artifactId>cutline-backup-servers</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
