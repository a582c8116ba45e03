<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.cutline</groupId>
    <artifactId>cutline</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cutline-runtime</artifactId>

  <name>Cutline: runtime</name>
  <description>A single process: mailbox, commits, and channels that survive faults</description>

  <properties>
    <module.internal>false</module.internal>
    <!-- Generated classes run only on the version that they were compiled with, or a later one. So this is the oldest that we support. -->
    <protobuf.version>3.25.8</protobuf.version>
    <mutation.tests>cutline.runtime.*</mutation.tests>
    <test.parallel>true</test.parallel>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-core</artifactId>
    </dependency>
    <dependency>
      <!-- Users must not inherit this old version, so each module that uses this one brings the current version. -->
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- The contract tests for every transport and store, and the simulated World. -->
            <id>contract</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <archive>
                <manifestEntries>
                  <Automatic-Module-Name>cutline.runtime.tests</Automatic-Module-Name>
                </manifestEntries>
              </archive>
              <includes>
                <include>cutline/runtime/contract/*.class</include>
                <include>cutline/runtime/node/*.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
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
          <groupId>com.google.guava</groupId>
          <artifactId>guava-testlib</artifactId>
          <version>${guava.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <!-- The code that commits events and recovers from crashes. -->
              <targetClasses combine.self="override">
                <param>cutline.runtime.encoding.Fragments</param>
                <param>cutline.runtime.application.*</param>
                <param>cutline.runtime.channel.*</param>
                <param>cutline.runtime.keyed.*</param>
                <param>cutline.runtime.process.*</param>
                <param>cutline.runtime.snapshot.*</param>
                <param>cutline.runtime.node.*</param>
              </targetClasses>
              <!-- These run whole systems, which takes seconds for each mutant that survives the other tests. -->
              <excludedTestClasses combine.self="override">
                <param>cutline.runtime.node.CrashAtEveryCommitTest</param>
                <param>cutline.runtime.node.CrashAtEveryRestoreCommitTest</param>
                <param>cutline.runtime.node.GrowthUnderFaultsTest</param>
                <param>cutline.runtime.node.LyingPeerTest</param>
                <param>cutline.runtime.node.RandomFaultsTest</param>
                <param>cutline.runtime.node.RestoreWorldTest</param>
                <param>cutline.runtime.node.StoreHygieneTest</param>
                <param>cutline.runtime.node.SystemTest</param>
              </excludedTestClasses>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
