<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.cutline</groupId>
    <artifactId>cutline</artifactId>
    <version>${revision}</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>

  <artifactId>cutline-backup-servers-programs</artifactId>

  <name>Cutline: servers' programs</name>
  <description>PostgreSQL and Kafka for `cutline-backup demo`, which downloads them when needed</description>

  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Only if PostgreSQL is not installed. The system's own is better and kept up to date. -->
      <id>postgresql</id>
      <dependencies>
        <dependency>
          <groupId>io.zonky.test.postgres</groupId>
          <artifactId>embedded-postgres-binaries-${postgresql.platform}</artifactId>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
