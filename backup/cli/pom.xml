<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.cutline</groupId>
    <artifactId>cutline</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cutline-backup-cli</artifactId>

  <name>Cutline: command line for backups</name>
  <description>The program `cutline-backup`, with its demo</description>

  <properties>
    <program.phase>package</program.phase>
    <archive.skip>false</archive.skip>
    <skipTests>${backups.skipTests}</skipTests>
    <skipITs>${backups.skipTests}</skipITs>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-backup</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-backup-servers</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-backup-bank</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <!-- Kafka's clients would log every retry. -->
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>cutline-backup</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>cutline.backupcli.Main</mainClass>
              <addClasspath>true</addClasspath>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
            <manifestEntries>
              <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Test dependencies, which users who only run Cutline need not download. -->
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.cutline</groupId>
          <artifactId>cutline-prerequisites</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
