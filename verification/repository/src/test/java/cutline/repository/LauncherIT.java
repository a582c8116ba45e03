package cutline.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The launchers in a clone, with a Maven that only copies a source file into the jar. */
class LauncherIT extends LauncherFixture {

  private static final String BUILD =
      """
      root=$PWD program=${6:-cli}
      for module in bank/console $program; do (cd ./$module; sh "$root/packaging/clear-module.sh"); done
      cat bank/console/src/main/* >$program/target/cutline.jar; cd ./$program
      sh "$root/packaging/install-program.sh" "$PWD/target/cutline.jar" "$root/bank/console/target/a.jar"
      """;
  private static final String SOURCE = "bank/console/src/main/A.java";

  private Path root;
  private Path target;

  @BeforeEach
  void copyTheLaunchers() throws Exception {
    root = Files.createDirectory(temp.resolve("a checkout"));
    target = root.resolve("cli/target");
    String copy =
        """
        cd "$0"
        for file in cutline cutline-backup branch controller client .mvn/*.sh packaging/*.* \
          cli/src/main/bin/* cli/src/main/lib/* backup/cli/src/main/bin/*; do
          mkdir -p "$1/$(dirname $file)" && cp $file "$1/$file"
        done
        """;
    assertThat(start("/bin/sh", "-c", copy, "" + ROOT, "" + root).result().stderr()).isEmpty();
    fakeJdk(system.resolve("jdk"), "25");
    for (String file : List.of("pom.xml", SOURCE, "teaching/lessons/first")) {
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
    assertThat(start("/bin/sh", "-c", "cd \"$0\"; " + BUILD, root.toString()).result().stderr())
        .isEmpty();
    return target.resolve("lib/cutline.jar");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        SOURCE,
        "bank/console/src/main/new.js",
        "bank/console/pom.xml",
        "teaching/lessons/first"
      })
  @Tag("long")
  void rebuildsOnceAfterAChangeWhateverItsDate(String file) throws Exception {
    build();
    Files.setLastModifiedTime(write(file, "new"), FileTime.fromMillis(0));
    assertThat(run("cutline").stderr()).startsWith("Rebuilding");
    assertThat(run("cutline").stderr()).isEmpty();
  }

  @Test
  @Tag("long")
  void rebuildsWithoutADeletedFile() throws Exception {
    build();
    Path compiled = write("bank/console/target/classes/A.class", "");
    Path other = write("cli/target/classes/B.class", "");
    Files.delete(root.resolve(SOURCE));
    assertThat(run("cutline").stderr()).startsWith("Rebuilding");
    assertThat(compiled).doesNotExist();
    assertThat(other).exists();
  }

  @Test
  void trainsOnlyIfAJarHasChanged() throws Exception {
    List<String> trainings = new ArrayList<>();
    for (String source : List.of("old", "old", "new")) {
      write(SOURCE, source);
      trainings.add(Files.readString(cacheIn(build().resolveSibling(""))));
    }
    assertThat(trainings.get(1)).isEqualTo(trainings.get(0)).isNotEqualTo(trainings.get(2));
  }

  @Test
  @Tag("long")
  void rebuildsIfAnEditWasUndoneDuringTheBuild() throws Exception {
    String edit =
        "until [ %1$s -nt bank/console/target/source-checksum ]; do printf old >%1$s; done; "
            .formatted(SOURCE);
    script(root.resolve("mvnw"), BUILD.replace("cat ", edit + "cat "));
    assertThat(run("cutline").stderr()).startsWith("Building");
    assertThat(run("cutline").stderr()).startsWith("Rebuilding");
  }

  @Test
  void ignoresChangesThatDoNotAffectTheJar() throws Exception {
    build();
    for (String file :
        List.of(
            SOURCE,
            "bank/console/src/main/.A.java.swp",
            "bank/console/src/test/A.java",
            "backup/cli/src/main/A.java",
            "branches.txt")) {
      write(file, "old");
    }
    assertThat(run("cutline").stderr()).isEmpty();
  }

  @Test
  @Tag("long")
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

  @ParameterizedTest
  @ValueSource(
      strings = {"CUTLINE_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  @Tag("long")
  void takesMoreOptionsFromTheEnvironment(String variable) throws Exception {
    build();
    String[] defaults = {
      "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"
    };
    environment.put("CUTLINE_JAVA_OPTS", "-Xmx64m");
    assertThat(run("cutline").arguments()).contains(defaults).contains("-Xmx64m");
    environment.put(variable, "-XX:+UseZGC -XX:TieredStopAtLevel=4 -XX:-ExitOnOutOfMemoryError");
    assertThat(run("cutline").arguments()).doesNotContain(defaults);
  }

  @Test
  @Tag("long")
  void addsPlugInsToTheClassPath() throws Exception {
    environment.put("CUTLINE_CLASSPATH", "/plug ins/*");
    assertThat(run("cutline-backup").arguments())
        .contains(root + "/backup/cli/target/lib/cutline-backup.jar:/plug ins/*");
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
    assertThat(run("cutline", "--color=never", "branch").stdout()).isEqualTo("0077\n");
    assertThat(run("cutline", "--color", "never", "client").stdout()).isEqualTo("0077\n");
  }

  @Test
  @Tag("long")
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
  @Tag("long")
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
  @Tag("long")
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
    Path blocked = write("target", "");
    Result result = run("cutline", "--help");
    assertThat(result.exitCode()).isEqualTo(70);
    assertThat(result.stderr()).contains("can't write to " + blocked);
  }

  @Test
  @Tag("long")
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
  @Tag("long")
  void saysThatTheBuildFailed() throws Exception {
    script(root.resolve("mvnw"), "echo no network; exit 1");
    Result result = run("cutline", "--help");
    assertThat(result.exitCode()).isEqualTo(70);
    assertThat(result.stdout()).isEmpty();
    assertThat(result.stderr()).contains("no network").contains("could not be built");
  }

  @Test
  @Tag("long")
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
