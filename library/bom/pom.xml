<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.cutline</groupId>
    <artifactId>cutline</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cutline-bom</artifactId>
  <packaging>pom</packaging>

  <name>Cutline: BOM</name>
  <description>Compatible versions of Cutline's libraries</description>

  <properties>
    <module.internal>false</module.internal>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-runtime</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-tcp</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-quic</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-postgres</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.cutline</groupId>
        <artifactId>cutline-backup</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <pomElements>
            <!-- Only the list above: a project that imports this POM must not get the parent's versions. -->
            <dependencyManagement>interpolate</dependencyManagement>
            <dependencies>remove</dependencies>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
