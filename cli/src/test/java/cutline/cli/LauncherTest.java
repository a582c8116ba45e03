package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LauncherTest extends LauncherFixture {
  private static final String BUILD =
      "sh .mvn/sources.sh before-build; : >cli/target/lib/cutline.jar; sh .mvn/sources.sh after-build";
  private static final String SOURCE = "core/src/main/A.java";

  private Path root;
  private Path target;

  @BeforeEach
  void copyTheLaunchers() throws IOException {
    root = Files.createDirectory(temp.resolve("a checkout"));
    Files.createDirectory(root.resolve(".mvn"));
    Files.createDirectories(root.resolve("cli/src/launcher"));
    for (String file :
        List.of(
            "cutline",
            "branch",
            "controller",
            "client",
            ".mvn/find-jdk.sh",
            ".mvn/build.sh",
            "cli/src/launcher/launch.sh",
            "cli/src/launcher/cache.sh",
            ".mvn/sources.sh",
            ".mvn/LockStandardInput.java")) {
      Files.copy(ROOT.resolve(file), root.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    target = root.resolve("cli/target");
    Files.createDirectories(target.resolve("lib"));
    Files.createFile(target.resolve("start-up")); // Prevents a training in the background.
    fakeJdk(system.resolve("jdk"), "25");
    write("pom.xml", "    <module>core</module>\n");
    for (String file : List.of("core/pom.xml", SOURCE, "teaching/lessons/first")) {
      write(file, "old");
    }
    script(root.resolve("mvnw"), BUILD);
  }

  private Path write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  private Path build() throws Exception {
    assertThat(start("/bin/sh", "-c", "cd \"$0\"; " + BUILD, root.toString()).result())
        .isEqualTo(new Result(0, "", ""));
    return target.resolve("lib/cutline.jar");
  }

  @ParameterizedTest
  @ValueSource(strings = {SOURCE, "core/src/main/new.js", "core/pom.xml", "teaching/lessons/first"})
  void rebuildsOnceAfterAChangeWhateverItsDate(String file) throws Exception {
    build();
    Files.setLastModifiedTime(write(file, "new"), FileTime.fromMillis(0));
    assertThat(run("cutline").stderr()).startsWith("Rebuilding");
    assertThat(run("cutline").stderr()).isEmpty();
  }

  @Test
  void rebuildsWithoutADeletedFile() throws Exception {
    build();
    Path compiled = write("core/target/classes/A.class", "");
    Files.delete(root.resolve(SOURCE));
    assertThat(run("cutline").stderr()).startsWith("Rebuilding");
    assertThat(compiled).doesNotExist();
  }

  @Test
  void rebuildsIfAnEditWasUndoneDuringTheBuild() throws Exception {
    String edit =
        "until [ %1$s -nt target/source-checksum ]; do printf old >%1$s; done; ".formatted(SOURCE);
    script(root.resolve("mvnw"), BUILD.replace(": >", edit + ": >"));
    assertThat(run("cutline").stderr()).startsWith("Building");
    assertThat(run("cutline").stderr()).startsWith("Rebuilding");
  }

  @Test
  void ignoresChangesThatDoNotAffectTheJar() throws Exception {
    build();
    for (String file :
        List.of(SOURCE, "core/src/main/.A.java.swp", "core/src/test/A.java", "branches.txt")) {
      write(file, "old");
    }
    assertThat(run("cutline").stderr()).isEmpty();
  }

  @Test
  void neverRunsTheOldJarAfterAFailedBuild() throws Exception {
    build();
    write(SOURCE, "broken");
    script(root.resolve("mvnw"), "exit 1");
    Result result = run("cutline");
    assertThat(result.exitCode()).isEqualTo(70);
    assertThat(result.stdout()).isEmpty();
  }

  @Test
  void becomesTheJavaProcess() throws Exception {
    build();
    Running running = start(root.resolve("cutline").toString(), "status");
    assertThat(running.result().stdout()).startsWith("pid " + running.process().pid() + "\n");
  }

  @Test
  void passesArgumentsUnchanged() throws Exception {
    Path jar = build();
    assertThat(run("cutline", "a b", "", "*").arguments())
        .endsWith("-cp", "" + jar, MAIN, "a b", "", "*");
    assertThat(run("branch", "A", "9091").arguments())
        .endsWith("" + jar, MAIN, "branch", "A", "9091");
    assertThat(run("controller", "4000").arguments())
        .endsWith("" + jar, MAIN, "controller", "4000");
    assertThat(run("client", "1").arguments()).endsWith("" + jar, MAIN, "client", "1");
  }

  @Test
  void worksThroughALinkFromAnywhere() throws Exception {
    Path jar = build();
    Path link = Files.createSymbolicLink(temp.resolve("branch-link"), root.resolve("branch"));
    assertThat(start(link.toString(), "A").result().arguments())
        .endsWith("" + jar, MAIN, "branch", "A");
  }

  @Test
  void takesMoreOptionsFromTheEnvironment() throws Exception {
    build();
    assertThat(run("cutline").arguments()).contains("-XX:+UseSerialGC");
    environment.put("CUTLINE_JAVA_OPTS", "-Xmx64m -XX:+UseZGC");
    assertThat(run("cutline").arguments())
        .contains("-Xmx64m", "-XX:+UseZGC")
        .doesNotContain("-XX:+UseSerialGC");
  }

  @Test
  void addsPlugInsToTheClassPath() throws Exception {
    Path jar = build();
    environment.put("CUTLINE_CLASSPATH", "/plug ins/*");
    assertThat(run("cutline", "backup").arguments())
        .endsWith("-cp", jar + ":/plug ins/*", MAIN, "backup");
  }

  @Test
  void exitsWhenThereIsNoMemory() throws Exception {
    build();
    assertThat(run("branch").arguments()).contains("-XX:+ExitOnOutOfMemoryError");
  }

  @Test
  void onlyTheUserCanReadTheFilesOfABank() throws Exception {
    build();
    script(system.resolve("jdk/bin/java"), "umask");
    for (String launcher : List.of("branch", "controller", "client")) {
      assertThat(run(launcher).stdout()).isEqualTo("0077\n");
    }
  }

  @Test
  void buildsOnlyOnceWhenSeveralStartTogether() throws Exception {
    script(root.resolve("mvnw"), "echo built >>built; echo noise; sleep 0.3; cat; " + BUILD);
    List<Running> launchers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      launchers.add(start(root.resolve("branch").toString(), "B" + i));
    }
    List<String> errors = new ArrayList<>();
    for (Running launcher : launchers) {
      Result result = launcher.result();
      assertThat(result.exitCode()).isZero();
      assertThat(result.stdout()).startsWith("pid ").doesNotContain("noise");
      errors.add(result.stderr());
    }
    assertThat(Files.readString(root.resolve("built"))).isEqualTo("built\n");
    assertThat(errors).filteredOn(error -> error.contains("Building Cutline")).hasSize(1);
  }

  @Test
  void waitsForABuildWhoseLauncherWasKilled() throws Exception {
    script(
        root.resolve("mvnw"),
        "echo built >>built; until [ -e finish ] || ! [ -e mvnw ]; do sleep 0.1; done; " + BUILD);
    Process killed = start(root.resolve("branch").toString(), "A").process();
    eventually(() -> Files.exists(root.resolve("built")));
    killed.destroyForcibly();
    Running next = start(root.resolve("branch").toString(), "B");
    eventually(() -> Files.readString(next.stderr()).contains("Waiting for another start"));
    Files.createFile(root.resolve("finish"));
    assertThat(next.result().stdout()).startsWith("pid ");
    assertThat(Files.readString(root.resolve("built"))).isEqualTo("built\n");
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(1)).until(condition);
  }

  @Test
  void buildsAgainIfTheBuildWasKilled() throws Exception {
    script(root.resolve("mvnw"), "[ -e built ] || { : >built; exec sleep 120; }; " + BUILD);
    Process killed = start(root.resolve("branch").toString(), "A").process();
    eventually(() -> Files.exists(root.resolve("built")));
    Running next = start(root.resolve("branch").toString(), "B");
    eventually(() -> Files.readString(next.stderr()).contains("Waiting for another start"));
    List<ProcessHandle> build = killed.descendants().toList();
    killed.destroyForcibly();
    build.forEach(ProcessHandle::destroyForcibly);
    assertThat(next.result().stdout()).startsWith("pid ");
  }

  @Test
  void saysWhereItCannotWrite() throws Exception {
    Files.move(target, root.resolve("moved"));
    Files.createFile(target);
    Result result = run("cutline", "--help");
    assertThat(result.exitCode()).isEqualTo(70);
    assertThat(result.stderr()).contains("can't write to " + target);
  }

  @Test
  void readsNonAsciiFileNamesInAnyLocale() throws Exception {
    Path source = root.resolve("Größe.java");
    Files.writeString(source, "void main(String[] names) { IO.println(names[0]); }");
    build();
    script(
        system.resolve("jdk/bin/java"),
        "exec %s/bin/java -Dstdout.encoding=UTF-8 '%s' ü"
            .formatted(System.getProperty("java.home"), source));
    for (Map<String, String> locale :
        List.of(
            Map.<String, String>of(),
            Map.of("LC_ALL", "POSIX"),
            Map.of("LANG", "xx_XX.ISO-8859-1"),
            Map.of("LANG", "C.UTF-8", "LC_TIME", "xx_XX.UTF-8"))) {
      environment.keySet().removeIf(name -> name.startsWith("L"));
      environment.putAll(locale);
      assertThat(run("cutline")).isEqualTo(new Result(0, "ü\n", ""));
    }
  }

  @Test
  void saysThatTheBuildFailed() throws Exception {
    script(root.resolve("mvnw"), "echo no network; exit 1");
    Result result = run("cutline", "--help");
    assertThat(result.exitCode()).isEqualTo(70);
    assertThat(result.stdout()).isEmpty();
    assertThat(result.stderr()).contains("no network").contains("could not be built");
  }

  @Test
  void mentionsTheProxyIfADownloadFails() throws Exception {
    script(
        root.resolve("mvnw"),
        "echo '[ERROR] noise'; echo '[ERROR] Could not transfer artifact a:b: refused'; exit 1");
    Result result = run("cutline", "--help");
    assertThat(result.exitCode()).isEqualTo(4);
    assertThat(result.stderr())
        .hasLineCount(3)
        .contains("a download failed: artifact a:b: refused", "proxy");
  }

  private Result run(String launcher, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of(root.resolve(launcher).toString()));
    command.addAll(List.of(arguments));
    return start(command.toArray(String[]::new)).result();
  }
}
