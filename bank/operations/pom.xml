<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.cutline</groupId>
    <artifactId>cutline</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cutline-operations</artifactId>

  <name>Cutline: operations</name>
  <description>Runs banks as real processes, supervises them, and talks to them</description>

  <dependencies>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-bank</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-console</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-quic</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-rocksdb</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-tcp</artifactId>
    </dependency>
  </dependencies>
</project>
