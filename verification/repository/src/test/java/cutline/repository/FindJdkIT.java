package cutline.repository;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.simulation.SeedSearch.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class FindJdkIT extends LauncherFixture {
  @Test
  void keepsJavaHomeIfItIsNewEnough() throws Exception {
    Path jdk = fakeJdk(temp.resolve("mine"), "25.0.3");
    fakeJdk(system.resolve("other"), "26");
    environment.put("JAVA_HOME", jdk.toString());
    assertThat(find("javac")).isEqualTo(found(jdk));
  }

  @Test
  void ignoresAJavaHomeThatIsOldOrMissing() throws Exception {
    Path jdk = fakeJdk(system.resolve("b-25"), "25");
    fakeJdk(system.resolve("a-17"), "17.0.15");
    for (Path wrong : List.of(system.resolve("a-17"), temp.resolve("nowhere"), Path.of(""))) {
      environment.put("JAVA_HOME", wrong.toString());
      assertThat(find("javac")).isEqualTo(found(jdk));
    }
  }

  @Test
  void takesTheJavacOnThePathThroughItsLinks() throws Exception {
    Path jdk = fakeJdk(temp.resolve("opt/jdk with blanks"), "25.0.1");
    Path alternatives = Files.createSymbolicLink(temp.resolve("alt"), jdk.resolve("bin/javac"));
    Files.createSymbolicLink(tools.resolve("javac"), alternatives);
    assertThat(find("javac")).isEqualTo(found(jdk));
  }

  @Test
  void looksFurtherIfTheJavacOnThePathIsOld() throws Exception {
    Path old = fakeJdk(temp.resolve("old"), "17.0.15");
    Files.createSymbolicLink(tools.resolve("javac"), old.resolve("bin/javac"));
    Path jdk = fakeJdk(system.resolve("temurin-25"), "25.0.3");
    assertThat(find("javac")).isEqualTo(found(jdk));
  }

  @Test
  void findsTheJdksOfSdkmanAndIdes() throws Exception {
    Path ide = fakeJdk(home.resolve(".jdks/openjdk-25"), "25");
    assertThat(find("javac")).isEqualTo(found(ide));
    Path sdkman = fakeJdk(home.resolve(".sdkman/candidates/java/25-tem"), "25");
    assertThat(find("javac")).isEqualTo(found(sdkman));
  }

  @Test
  void findsTheJdksOfMacOsAndHomebrew() throws Exception {
    for (Path directory :
        List.of(
            home.resolve("Library/Java/JavaVirtualMachines/openjdk-25/Contents/Home"),
            temp.resolve("usr/local/opt/openjdk/libexec/openjdk.jdk/Contents/Home"),
            temp.resolve("opt/homebrew/opt/openjdk@25/libexec/openjdk.jdk/Contents/Home"),
            temp.resolve("Library/Java/JavaVirtualMachines/temurin-25.jdk/Contents/Home"))) {
      Path jdk = fakeJdk(directory, "25.0.1");
      assertThat(find("javac")).isEqualTo(found(jdk));
    }
  }

  @Test
  void asksTheJavaOnThePathIfItIsAScript() throws Exception {
    Path jdk = fakeJdk(temp.resolve("versions/25 (ü)"), "25.0.1");
    script(tools.resolve("javac"), "exit 1");
    script(
        tools.resolve("java"),
        "printf 'Property settings:\\n    java.home = %s\\n' '" + jdk + "' >&2");
    assertThat(find("javac")).isEqualTo(found(jdk));
  }

  @Test
  void ignoresAStubThatOnlyFails() throws Exception {
    script(tools.resolve("java"), "echo 'Unable to locate a Java Runtime.' >&2; exit 1");
    Result result = find("java");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.stderr()).hasLineCount(1).contains("needs Java 25 or later");
  }

  @Test
  void comparesVersionsAsNumbers() throws Exception {
    fakeJdk(system.resolve("a"), "9.0.4");
    fakeJdk(system.resolve("b"), "1.8.0_402");
    Path jdk = fakeJdk(system.resolve("c"), "100.0.1");
    assertThat(find("javac")).isEqualTo(found(jdk));
  }

  @Test
  void ignoresJdksWithoutAReadableVersion() throws Exception {
    Files.delete(fakeJdk(system.resolve("a"), "25").resolve("release"));
    Files.writeString(fakeJdk(system.resolve("b"), "25").resolve("release"), "nonsense");
    fakeJdk(system.resolve("c"), "new");
    Path jdk = fakeJdk(system.resolve("d"), "25");
    assertThat(find("javac")).isEqualTo(found(jdk));
  }

  @Test
  void needsACompilerOnlyToBuild() throws Exception {
    Path jre = fakeJdk(system.resolve("a"), "25");
    Files.delete(jre.resolve("bin/javac"));
    assertThat(find("java")).isEqualTo(found(jre));
    Path jdk = fakeJdk(system.resolve("b"), "25");
    assertThat(find("javac")).isEqualTo(found(jdk));
  }

  @Test
  void saysInOneLineWhatIsMissing() throws Exception {
    fakeJdk(system.resolve("a"), "1.8.0_402");
    Path newest = fakeJdk(system.resolve("b"), "17.0.15");
    fakeJdk(system.resolve("c"), "11");
    Result result = find("javac");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.stdout()).isEmpty();
    assertThat(result.stderr())
        .hasLineCount(1)
        .contains(
            "needs a JDK 25 or later, but found Java 17 at " + newest + ":",
            "apt install openjdk-25-jdk");
  }

  @Test
  void saysThatANewJavaHasNoCompiler() throws Exception {
    Path jre = fakeJdk(system.resolve("a"), "25");
    Files.delete(jre.resolve("bin/javac"));
    assertThat(find("javac").stderr()).contains("found Java 25 without javac at " + jre);
  }

  private Result find(String tool) throws Exception {
    return start(
            "/bin/sh",
            "-c",
            "find_jdk_tool=$1; . \"$2\"; echo \"$JAVA_HOME\"",
            "sh",
            tool,
            ROOT.resolve(".mvn/find-jdk.sh").toString())
        .result();
  }

  private Result found(Path jdk) {
    return new Result(0, jdk + "\n", "");
  }
}
