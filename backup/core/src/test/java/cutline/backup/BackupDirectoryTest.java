package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.files.SigningKey;
import cutline.backup.files.UnfinishedBackup;
import cutline.backup.model.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupDirectoryTest {

  @TempDir private Path directory;

  private Backup write(int second, String origin) throws Exception {
    var database = new Manifest.Database(origin, 15, null, new Manifest.WalPosition("7", 1, "0/1"));
    SigningKey.ofThisUser().prepare(_ -> {});
    try (UnfinishedBackup unfinished = new UnfinishedBackup(directory)) {
      return new Backup(
          unfinished.finish(
              Manifest.of(
                  Instant.ofEpochSecond(second),
                  Duration.ZERO,
                  Map.of("orders", database),
                  Map.of(),
                  List.of(),
                  List.of(),
                  Map.of()),
              SigningKey.ofThisUser()));
    }
  }

  private static Backup change(Backup backup, String from, String to) throws IOException {
    Path file = backup.directory().resolve(Manifest.FILE);
    assertThat(file).content().contains(from);
    Files.writeString(file, Files.readString(file).replace(from, to));
    return backup;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup/1  | backup/2
          orders    | ../orders
          0/1       | 0/1; rm
          "recovery"| "other"
          "topics"  | "other"
          1970      | x
          files":{} | files":{"/dev/zero":""}
          """)
  void refusesInvalidManifests(String from, String to) throws Exception {
    Backup backup = change(write(1, "db"), from, to);
    assertThatThrownBy(() -> backup.verify(Trust.UNSIGNED)).hasMessageContaining("is damaged");
  }

  @Test
  void acceptsAChangedManifestOnlyIfAskedTo() throws Exception {
    Backup backup = write(1, "db");
    assertThat(backup.verify(Trust.SIGNED).json())
        .contains("recovery_target_lsn = '0/1'", "--target=0/1");
    change(backup, "0/1", "0/2");
    assertThatThrownBy(() -> backup.verify(Trust.SIGNED)).hasMessageContaining("is not signed");
    backup.verify(Trust.UNSIGNED);
  }

  @Test
  void keepsTheNewestBackupsAndEverythingThatIsNotItsOwn() throws Exception {
    Backup renamed =
        new Backup(
            Files.move(write(1, "db").directory(), directory.resolve("before-the-migration")));
    Backup unsigned = change(write(2, "db"), "0/1", "0/2");
    Backup staging = write(3, "staging");
    Backup old = write(4, "db");
    Backup previous = write(5, "db");
    Backup newest = write(6, "db");
    assertThatThrownBy(() -> newest.keep(0)).hasMessageContaining("at least one backup");
    assertThat(newest.keep(2)).containsExactly(old);
    assertThat(Backup.list(directory))
        .containsExactly(newest, previous, staging, unsigned, renamed);
  }

  @Test
  void deletesWhatAKilledBackupLeftBehind() throws Exception {
    Path left = Files.createDirectories(directory.resolve("killed.unfinished"));
    Files.createFile(left.resolve("lock"));
    try (UnfinishedBackup running = new UnfinishedBackup(directory);
        var _ = new UnfinishedBackup(directory)) {
      assertThat(left).doesNotExist();
      Object lock = Files.getAttribute(running.backup().file("lock"), "unix:ino");
      if (Files.exists(
          Path.of("/proc/locks"))) { // Without its lock, the next backup would delete it.
        assertThat(Path.of("/proc/locks")).content().contains(":" + lock + " ");
      }
    }
    assertThat(directory).isEmptyDirectory();
  }
}
