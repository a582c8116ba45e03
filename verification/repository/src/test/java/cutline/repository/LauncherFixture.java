package cutline.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A machine without Java, on which a test can run the launchers. */
abstract class LauncherFixture {
  static final Path ROOT = Path.of(System.getProperty("cutline.root"));
  static final String MAIN = "cutline.cli.Main";

  @TempDir Path temp;
  Path tools;
  Path home;
  Path system;
  final Map<String, String> environment = new LinkedHashMap<>();

  @BeforeEach
  void createAMachineWithoutJava() throws IOException {
    temp = temp.toRealPath();
    tools = Files.createDirectory(temp.resolve("tools"));
    home = Files.createDirectory(temp.resolve("home"));
    system = Files.createDirectories(temp.resolve("usr/lib/jvm"));
    // macOS has all of these tools, so the launchers may use them.
    String names =
        "cat chmod cksum cmp cp dirname env find grep locale mkdir mktemp mv readlink rm sed sh sleep sort tail touch tr wc";
    for (String tool : names.split(" ", -1)) {
      for (Path program : onPath(tool)) {
        script(tools.resolve(tool), "exec " + program + " \"$@\"");
      }
    }
    environment.put("PATH", tools.toString());
    environment.put("CDPATH", "."); // Makes cd print the directory.
    environment.put("HOME", home.toString());
    environment.put("find_jdk_root", temp.toString());
  }

  record Running(Process process, Path stdout, Path stderr) {
    Result result() throws IOException, InterruptedException {
      assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
      return new Result(
          process.exitValue(), Files.readString(stdout, UTF_8), Files.readString(stderr, UTF_8));
    }
  }

  record Result(int exitCode, String stdout, String stderr) {
    List<String> arguments() {
      assertThat(exitCode).as(stderr).isZero();
      return stdout.lines().skip(1).map(line -> line.substring(1, line.length() - 1)).toList();
    }
  }

  Running start(String... command) throws IOException {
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
   * Creates a directory that looks like a JDK. Its {@code java} can run source files, and pretends
   * to train. For all other arguments, it only prints its process id and the arguments.
   */
  static Path fakeJdk(Path directory, String version) throws IOException {
    Files.createDirectories(directory.resolve("bin"));
    Files.writeString(
        directory.resolve("release"), "IMPLEMENTOR=\"Fake\"\nJAVA_VERSION=\"" + version + "\"\n");
    script(
        directory.resolve("bin/java"),
        "case $* in *.java) exec %s/bin/java \"$@\" ;; *Training) echo $$ >new.aot ;; esac\n"
                .formatted(System.getProperty("java.home"))
            + "echo \"pid $$\"; for argument in \"$@\"; do echo \"<$argument>\"; done");
    script(directory.resolve("bin/javac"), "exit 1");
    return directory;
  }

  static Path cacheIn(Path lib) throws IOException {
    try (var caches = Files.newDirectoryStream(lib, "*.aot")) {
      return caches.iterator().next();
    }
  }

  static void script(Path file, String body) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  static List<Path> onPath(String tool) {
    return Stream.of(System.getenv("PATH").split(":", -1))
        .map(directory -> Path.of(directory, tool))
        .filter(Files::isExecutable)
        .limit(1)
        .toList();
  }
}
