package cutline.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A copy of the built program with its start-up cache, on a real JVM. */
@Tag("long")
class LauncherCacheIT extends LauncherFixture {

  private Path cache;

  @BeforeEach
  void copyTheProgram() throws Exception {
    start("cp", "-Rp", ROOT + "/cli/target/bin", ROOT + "/cli/target/lib", ".").result();
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("CUTLINE_JAVA_OPTS", "-Xlog:class+load:file=loaded.txt");
    cache = cacheIn(temp.resolve("lib"));
    assertThat(usesTheCache()).isTrue();
  }

  @Test
  void isNotNeeded() throws Exception {
    Files.delete(cache);
    assertThat(usesTheCache()).isFalse();
  }

  @Test
  void isIgnoredIfDamaged() throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(cache.toFile(), "rw")) {
      file.seek(file.length() - 500_000);
      file.write(new byte[100_000]);
      for (long length : new long[] {file.length(), file.length() / 8, 100, 0}) {
        file.setLength(length);
        assertThat(usesTheCache()).isFalse();
      }
    }
  }

  @Test
  void isIgnoredIfStale() throws Exception {
    Path jar = temp.resolve("lib/cutline.jar");
    FileTime date = Files.getLastModifiedTime(jar);
    byte[] bytes = Files.readAllBytes(jar);
    bytes[10]++; // The first entry's time.
    Files.setLastModifiedTime(Files.write(jar, bytes), date);
    assertThat(usesTheCache()).isFalse();
  }

  private boolean usesTheCache() throws Exception {
    Result result = start(temp + "/bin/cutline", "--version").result();
    assertThat(result.exitCode()).isZero();
    assertThat(result.stdout() + result.stderr()).matches("cutline \\S+\n");
    return Files.readString(temp.resolve("loaded.txt")).contains(MAIN + " source: shared");
  }
}
