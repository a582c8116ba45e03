<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.cutline</groupId>
    <artifactId>cutline</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>cutline-fuzz</artifactId>

  <name>Cutline: fuzzing</name>
  <description>Fuzz tests of decoders and parsers</description>

  <properties>
    <!-- Without -Pfuzz, one JVM runs all fuzz tests on their seeds only. -->
    <fuzz.mode>0</fuzz.mode>
    <fuzz.reuseForks>true</fuzz.reuseForks>
    <fuzz.isQuiet>true</fuzz.isQuiet>
    <!-- Which classes to run, and how long each one runs with -Pfuzz. -->
    <fuzz.tests>*FuzzTest</fuzz.tests>
    <fuzz.duration>3m</fuzz.duration>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-runtime</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-tcp</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-quic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-trace</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-bank</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-simulation</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-cli</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.cutline</groupId>
      <artifactId>cutline-api</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <!-- The example files that users get serve as seeds. -->
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <includes>
          <include>branches.txt</include>
          <include>config.json</include>
          <include>teaching/scenarios/*</include>
          <include>teaching/scenarios/mistakes/*</include>
        </includes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+EnableDynamicAgentLoading -Xshare:off -Xmx1g ${test.compiler}</argLine>
          <redirectTestOutputToFile>${fuzz.isQuiet}</redirectTestOutputToFile>
          <!-- The fuzzer saves its corpus and findings here. -->
          <workingDirectory>${project.build.directory}</workingDirectory>
          <systemPropertyVariables>
            <jazzer.instrument>cutline.**</jazzer.instrument>
            <jazzer.max_duration>${fuzz.duration}</jazzer.max_duration>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <reuseForks>${fuzz.reuseForks}</reuseForks>
              <environmentVariables>
                <JAZZER_FUZZ>${fuzz.mode}</JAZZER_FUZZ>
              </environmentVariables>
              <includes>
                <include>**/${fuzz.tests}.java</include>
              </includes>
            </configuration>
          </execution>
          <execution>
            <!-- The long run proves that the fuzzer works: it must find a planted bug. -->
            <id>canary</id>
            <phase>test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <environmentVariables>
                <JAZZER_FUZZ>1</JAZZER_FUZZ>
              </environmentVariables>
              <includes>
                <include>**/CanaryTest.java</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>fuzz</id>
      <properties>
        <fuzz.mode>1</fuzz.mode>
        <!-- The fuzzer runs only one fuzz test per JVM. -->
        <fuzz.reuseForks>false</fuzz.reuseForks>
        <fuzz.isQuiet>false</fuzz.isQuiet>
      </properties>
    </profile>
  </profiles>
</project>
