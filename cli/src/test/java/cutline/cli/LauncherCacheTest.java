package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.operations.RunningBanks.Running;
import cutline.simulation.Search.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The release archive's launcher, with a Java whose training only writes the files. */
class LauncherCacheTest extends LauncherFixture {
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
