<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- The command for distribution: the jar, its launchers and the documentation. -->
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
    <format>zip</format>
  </formats>
  <baseDirectory>cutline-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}</directory>
      <outputDirectory />
      <includes>
        <include>cutline</include>
        <include>branch</include>
        <include>client</include>
        <include>controller</include>
        <include>.mvn/find-jdk.sh</include>
        <include>.mvn/launch.sh</include>
      </includes>
      <fileMode>0755</fileMode>
    </fileSet>
    <fileSet>
      <directory>${maven.multiModuleProjectDirectory}</directory>
      <outputDirectory />
      <includes>
        <include>*.cmd</include>
        <include>*.md</include>
        <include>teaching/assignment/**</include>
        <include>LICENSE</include>
        <include>branches.txt</include>
        <include>config.json</include>
        <include>docs/**</include>
        <include>teaching/lessons/**</include>
        <include>teaching/scenarios/**</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>${project.build.directory}</directory>
      <outputDirectory />
      <includes>
        <include>cutline.jar</include>
        <include>sbom.json</include>
        <include>site/**</include>
      </includes>
    </fileSet>
  </fileSets>
</assembly>
