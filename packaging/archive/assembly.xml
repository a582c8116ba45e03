<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- The files that prepare.sh has collected. All modes are explicit, so that the umask makes no difference. -->
  <id>archive</id>
  <formats>
    <format>tar.gz</format>
    <format>zip</format>
  </formats>
  <fileSets>
    <fileSet>
      <directory>target/archive</directory>
      <outputDirectory />
      <includes>
        <include>%regex[bin/.+|teaching/assignment/[^/]+/(branch|controller|run)|examples/nightly/(rehearse|copy-off-site)]</include>
      </includes>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>target/archive</directory>
      <outputDirectory />
      <excludes>
        <exclude>%regex[bin/.+|teaching/assignment/[^/]+/(branch|controller|run)|examples/nightly/(rehearse|copy-off-site)]</exclude>
        <exclude>**/.classes/**</exclude>
        <exclude>**/__pycache__/**</exclude>
        <exclude>**/cutline-report.txt</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
