package cutline.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LauncherTest {
  private static final Path ROOT = root();
  private static final String MAIN = Main.class.getName();

  @TempDir private Path temp;
  private Path tools;
  private Path home;
  private Path system;
  private final Map<String, String> environment = new LinkedHashMap<>();

  @BeforeEach
  void createAMachineWithoutJava() throws IOException {
    temp = temp.toRealPath();
    tools = Files.createDirectory(temp.resolve("tools"));
    home = Files.createDirectory(temp.resolve("home"));
    system = Files.createDirectories(temp.resolve("usr/lib/jvm"));
    // macOS has all of these tools, so the launchers may use them.
    for (String tool :
        List.of(
            "cat",
            "cksum",
            "date",
            "dirname",
            "env",
            "find",
            "id",
            "locale",
            "mkdir",
            "mv",
            "nice",
            "readlink",
            "rm",
            "sed",
            "sh",
            "sleep",
            "sort",
            "wc")) {
      for (Path program : onPath(tool)) {
        script(tools.resolve(tool), "exec " + program + " \"$@\"");
      }
    }
    environment.put("PATH", tools.toString());
    environment.put("CDPATH", "."); // Makes cd print the directory.
    environment.put("HOME", home.toString());
    environment.put("find_jdk_root", temp.toString());
  }

  @Nested
  class FindJdk {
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

  @Nested
  class Launch {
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
    @ValueSource(
        strings = {SOURCE, "core/src/main/new.js", "core/pom.xml", "teaching/lessons/first"})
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
          "until [ %1$s -nt target/source-checksum ]; do printf old >%1$s; done; "
              .formatted(SOURCE);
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

  /** The release archive's launcher, with a Java whose training only writes the files. */
  @Nested
  class Cache {
    private Path cache;

    @BeforeEach
    void unpackAnArchive() throws IOException {
      Path lib = Files.createDirectories(temp.resolve("an archive/lib"));
      for (String file :
          List.of(".mvn/find-jdk.sh", "cli/src/launcher/launch.sh", "cli/src/launcher/cache.sh")) {
        Files.copy(ROOT.resolve(file), lib.resolve(Path.of(file).getFileName()));
      }
      Files.copy(
          ROOT.resolve("cli/src/launcher/cutline"),
          Files.createDirectory(lib.resolveSibling("bin")).resolve("cutline"));
      Files.writeString(lib.resolve("cutline.jar"), "code");
      Files.writeString(lib.resolve("cutline-core.jar"), "code");
      script(
          fakeJdk(system.resolve("jdk"), "25").resolve("bin/java"),
          """
          case $* in
            *CacheablePicocli*) echo classes >picocli.jar ;;
            *StartUpTraining*)
              echo "trained${CUTLINE_TLS:-}" >>../trainings
              while [ -e '%s/hold' ]; do sleep 0.1; done
              echo cache >branch.aot; echo cache >commands.aot ;;
            *) echo "$@" ;;
          esac\
          """
              .formatted(temp));
      Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
      cache = home.resolve(".cache/cutline" + lib);
    }

    @Test
    void isBuiltOnceAndHoldsUpNobody() throws Exception {
      environment.put("CUTLINE_TLS", "a setting that the training must not see");
      Path hold = Files.createFile(temp.resolve("hold"));
      for (Running each :
          List.of(launch("branch"), launch("branch"), launch("branch"), launch("branch"))) {
        assertThat(each.result().stdout()).endsWith("branch\n").doesNotContain("AOTCache");
      }
      Files.delete(hold);
      awaitTraining();
      assertThat(cache.resolve("trainings")).hasContent("trained");
      assertThat(run("branch")).contains("-XX:AOTCache=" + cache.resolve("branch.aot"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"commands.aot", "commands.aot.sums", "picocli.jar"})
    void isRebuiltIfDamaged(String file) throws Exception {
      isRebuiltAfterAChangeTo(cache.resolve(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"an archive/lib/cutline-core.jar", "usr/lib/jvm/jdk/release"})
    void isRebuiltIfStale(String file) throws Exception {
      isRebuiltAfterAChangeTo(temp.resolve(file));
    }

    /** The file keeps its size and date. */
    private void isRebuiltAfterAChangeTo(Path file) throws Exception {
      train();
      FileTime date = Files.getLastModifiedTime(file);
      Files.writeString(file, "x" + Files.readString(file).substring(1));
      Files.setLastModifiedTime(file, date);
      train();
    }

    @ParameterizedTest
    @ValueSource(strings = {"rwxrwx---", "rwx---rwx"})
    void isIgnoredIfOthersCouldReplaceIt(String permissions) throws Exception {
      train();
      for (Path up = cache.resolve("picocli.jar");
          !up.equals(temp);
          up = Objects.requireNonNull(up.getParent())) {
        Files.setPosixFilePermissions(up, PosixFilePermissions.fromString(permissions));
        assertThat(run("branch")).doesNotContain(cache.toString());
        Files.setPosixFilePermissions(up, PosixFilePermissions.fromString("rwx------"));
      }
      assertThat(run("branch")).contains(cache.toString());
    }

    @Test
    void isNotNeeded() throws Exception {
      Files.createFile(home.resolve(".cache"));
      assertThat(run("branch")).doesNotContain("AOTCache");
      environment.remove("HOME");
      assertThat(run("branch")).doesNotContain("AOTCache");
    }

    private void train() throws Exception {
      assertThat(run("controller")).doesNotContain(cache.toString());
      awaitTraining();
    }

    private void awaitTraining() {
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> {
            assertThat(run("status")).contains("-XX:AOTCache=" + cache.resolve("commands.aot"));
            assertThat(cache).isDirectoryNotContaining(Files::isDirectory);
          });
    }

    private Running launch(String command) throws IOException {
      return start("/bin/sh", temp.resolve("an archive/bin/cutline").toString(), command);
    }

    private String run(String command) throws Exception {
      Result result = launch(command).result();
      assertThat(result.stderr()).isEmpty();
      assertThat(result.stdout()).endsWith(MAIN + " " + command + "\n");
      return result.stdout();
    }
  }

  private record Running(Process process, Path stdout, Path stderr) {
    Result result() throws IOException, InterruptedException {
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
      return new Result(
          process.exitValue(), Files.readString(stdout, UTF_8), Files.readString(stderr, UTF_8));
    }
  }

  private record Result(int exitCode, String stdout, String stderr) {
    List<String> arguments() {
      assertThat(exitCode).as(stderr).isZero();
      return stdout.lines().skip(1).map(line -> line.substring(1, line.length() - 1)).toList();
    }
  }

  private Running start(String... command) throws IOException {
    Path stdout = Files.createTempFile(temp, "stdout", "");
    Path stderr = Files.createTempFile(temp, "stderr", "");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(temp.toFile())
            .redirectOutput(stdout.toFile())
            .redirectError(stderr.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    Process process = builder.start();
    process.getOutputStream().close();
    return new Running(process, stdout, stderr);
  }

  /**
   * Creates a directory that looks like a JDK. Its {@code java} can run source files. For all other
   * arguments, it only prints its process id and the arguments.
   */
  private static Path fakeJdk(Path directory, String version) throws IOException {
    Files.createDirectories(directory.resolve("bin"));
    Files.writeString(
        directory.resolve("release"), "IMPLEMENTOR=\"Fake\"\nJAVA_VERSION=\"" + version + "\"\n");
    script(
        directory.resolve("bin/java"),
        "case $* in *.java) exec %s/bin/java \"$@\" ;; esac\n"
                .formatted(System.getProperty("java.home"))
            + "echo \"pid $$\"; for argument in \"$@\"; do echo \"<$argument>\"; done");
    script(directory.resolve("bin/javac"), "exit 1");
    return directory;
  }

  private static void script(Path file, String body) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static List<Path> onPath(String tool) {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .map(directory -> Path.of(directory, tool))
        .filter(Files::isExecutable)
        .limit(1)
        .toList();
  }

  private static Path root() {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.exists(directory.resolve(".mvn/find-jdk.sh"))) {
      directory = Objects.requireNonNull(directory.getParent());
    }
    return directory;
  }
}
