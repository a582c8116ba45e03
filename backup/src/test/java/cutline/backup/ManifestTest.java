package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestTest {

  @TempDir private Path directory;

  private static Manifest.Service part(Map<String, Long> sent, Map<String, Long> received) {
    return new Manifest.Service(
        Pin.LSN, null, null, "0/1", 1, sent, Map.of(), received, 0, 0, null);
  }

  private static Manifest backup(String id, Manifest.Service orders, Manifest.Service payments) {
    return Manifest.complete(
        id, "2026-01-01T00:00:00Z", 1, Map.of("orders", orders, "payments", payments));
  }

  private Backup write(String id, String manifest) throws Exception {
    Path backup = Files.createDirectories(directory.resolve(id));
    Files.writeString(backup.resolve(Manifest.FILE), manifest);
    return new Backup(backup);
  }

  @Test
  void findsMessagesThatWereReceivedButNeverSent() {
    Manifest.Service receiver = part(Map.of(), Map.of("orders/3", 5L));
    assertThat(
            Manifest.inconsistencies(
                Map.of("orders", part(Map.of("payments/3", 5L), Map.of()), "payments", receiver)))
        .isEmpty();
    assertThat(
            Manifest.inconsistencies(
                Map.of("orders", part(Map.of(), Map.of()), "payments", receiver)))
        .containsExactly(Map.entry("payments from orders/3", "5 received, 0 sent"));
  }

  @Test
  void ignoresChannelsOfServicesThatNoLongerExist() {
    Map<String, Long> gone = Map.of("gone/3", 5L);
    Manifest.Service part =
        new Manifest.Service(Pin.LSN, null, null, "0/1", 1, gone, gone, gone, 0, 0, null);
    Manifest backup = backup("1.1", part, part);
    assertThat(Manifest.inconsistencies(backup.services())).isEmpty();
    assertThat(backup.inFlight()).isZero();
    Manifest waiting = backup("1.1", part(Map.of("new/3", 5L), Map.of()), part);
    assertThat(waiting.inFlight()).isEqualTo(5);
  }

  @Test
  void listsTheNewestBackupFirst() throws Exception {
    Manifest.Service part = part(Map.of(), Map.of());
    for (String id : new String[] {"1.9", "1.17"}) {
      write(id, backup(id, part, part).json());
    }
    write("before-upgrade", backup("1.12", part, part).json());
    assertThat(Backup.list(directory))
        .extracting(backup -> backup.manifest().id())
        .containsExactly("1.17", "1.12", "1.9");
  }

  @Test
  void refusesInvalidManifests() throws Exception {
    Manifest.Service part = part(Map.of(), Map.of());
    String json = backup("1.1", part, part).json();
    for (String[] change :
        new String[][] {
          {"\"pin\":\"lsn\"", "\"pin\":\"dump\""},
          {"\"pin\":\"lsn\"", "\"pin\":\"name\""},
          {"\"orders\"", "\"\\u001b[2Jorders\""},
          {"2026-01-01T00:00:00Z", "\\u001b]0;x\\u0007"},
          {"\"0/1\"", "\"\\u009b2J\""}
        }) {
      assertThat(json).contains(change[0]);
      Backup backup = write("1.1", json.replace(change[0], change[1]));
      assertThatThrownBy(backup::manifest).isInstanceOf(BackupException.class);
    }
  }

  @Test
  void acceptsAnUnsignedBackupOnlyIfAskedTo() throws Exception {
    Manifest.Service part = part(Map.of(), Map.of());
    Backup backup = write("1.1", backup("1.1", part, part).json());
    assertThat(backup.verify(false)).containsKey(Manifest.FILE);
    assertThat(backup.verify(true)).isEmpty();
    try (UnfinishedBackup unfinished = new UnfinishedBackup(directory, "1.2")) {
      assertThat(unfinished.finish(backup("1.2", part, part)).verify(false)).isEmpty();
    }
  }

  @Test
  void keepsTheNewestBackupsAndEverythingThatIsNotItsOwn() throws Exception {
    Manifest.Service part = part(Map.of(), Map.of());
    for (String id : new String[] {"1.1", "1.9", "1.17", "2.3"}) {
      try (UnfinishedBackup unfinished = new UnfinishedBackup(directory, id)) {
        unfinished.finish(backup(id, part, part));
      }
    }
    Files.move(directory.resolve("1.1"), directory.resolve("before-the-migration"));
    write("1.2", backup("1.2", part, part).json());
    write("3.1", "damaged");
    try (UnfinishedBackup other = new UnfinishedBackup(directory, "1.3")) {
      other.finish(Manifest.complete("1.3", "2026-01-01T00:00:00Z", 1, Map.of("mail", part)));
    }
    Backup.keep(directory, backup("2.3", part, part), 2);
    assertThat(directory.toFile().list())
        .containsExactlyInAnyOrder("before-the-migration", "1.2", "1.3", "1.17", "2.3", "3.1");
  }

  @Test
  void containsTheSettingsForARecovery() throws Exception {
    Manifest.Service part = part(Map.of(), Map.of());
    Manifest manifest = backup("1.1", part, part);
    assertThat(manifest.json())
        .contains("recovery_target_lsn = '0/1'", "--target=0/1 --target-timeline=1");
    assertThat(write("1.1", manifest.json()).manifest()).isEqualTo(manifest);
  }

  /** Without the lock, the next backup would delete the directory. */
  @Test
  void aRunningBackupKeepsItsLock() throws Exception {
    try (UnfinishedBackup running = new UnfinishedBackup(directory, "1.2")) {
      Object lock = Files.getAttribute(running.backup().file("lock"), "unix:ino");
      assertThat(Path.of("/proc/locks")).content().contains(":" + lock + " ");
    }
  }

  @Test
  void deletesWhatAKilledBackupLeftBehind() throws Exception {
    Path left = Files.createDirectories(directory.resolve("1.1.unfinished"));
    Files.createFile(left.resolve("lock"));
    // The new directory may need the space, or the name, of an abandoned one.
    Files.createFile(Files.createDirectory(directory.resolve("1.2.unfinished")).resolve("lock"));
    try (UnfinishedBackup running = new UnfinishedBackup(directory, "1.2");
        UnfinishedBackup another = new UnfinishedBackup(directory, "1.3")) {
      assertThat(left).doesNotExist();
      assertThat(running.backup().directory()).exists();
      assertThat(another.backup().directory()).exists();
    }
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void passesPasswordsToPostgresqlsProgramsInTheEnvironment() throws Exception {
    String url = "jdbc:postgresql://db1:99/a%20b?user=me&password=top%20secret&prepareThreshold=0";
    assertThat(new Services.Database(url, null).environment())
        .containsEntry("PGHOST", "db1")
        .containsEntry("PGPORT", "99")
        .containsEntry("PGDATABASE", "a b")
        .containsEntry("PGUSER", "me")
        .containsEntry("PGPASSWORD", "top secret");
    assertThat(new Services.Database(url + "&targetServerType=master", null).environment())
        .containsEntry("PGTARGETSESSIONATTRS", "read-write");
  }
}
