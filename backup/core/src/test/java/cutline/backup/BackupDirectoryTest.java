package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.files.BackupFiles;
import cutline.backup.files.SigningKey;
import cutline.backup.files.UnfinishedBackup;
import cutline.backup.model.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** How backups on disk are verified, listed and deleted. */
class BackupDirectoryTest {

  @TempDir private Path directory;
  private List<String> leftOut = List.of();
  private boolean isComplete = true;

  private Backup write(long second, String origin) throws Exception {
    var database = new Manifest.Database(origin, 15, null, new Manifest.WalPosition("7", 1, "0/1"));
    return write(second, database, Map.of());
  }

  private Backup write(int second, List<String> excludedTables, Map<String, Manifest.Topic> topics)
      throws Exception {
    String json =
        "{'roles': {}, 'unsavedLogins': [], 'firstSuperuser': 'a', 'encoding': 'UTF8', 'locale': '', 'excluded': {'schemas': [], 'tables': %s}}"
            .formatted(excludedTables);
    return write(
        second,
        new Manifest.Database(
            "db",
            15,
            JsonMapper.shared().readValue(json.replace('\'', '"'), Manifest.Dump.class),
            null),
        topics);
  }

  private Backup write(long second, Manifest.Database database, Map<String, Manifest.Topic> topics)
      throws Exception {
    SigningKey.ofThisUser().prepare(_ -> {});
    try (UnfinishedBackup unfinished = new UnfinishedBackup(directory)) {
      BackupFiles backup = unfinished.backup();
      Map<String, String> files = new HashMap<>();
      if (database.dump() != null) {
        Files.writeString(
            Files.createDirectory(backup.file("orders.dump")).resolve("toc.dat"), "rows");
        files.put("orders.dump", backup.digest("orders.dump"));
      }
      if (!topics.isEmpty()) {
        Files.createFile(backup.file(Manifest.RECORDS_FILE));
        files.put(Manifest.RECORDS_FILE, backup.digest(Manifest.RECORDS_FILE));
      }
      Manifest manifest =
          Manifest.of(
              Instant.ofEpochSecond(second),
              Duration.ZERO,
              Map.of("orders", database),
              topics,
              List.of(),
              leftOut,
              files);
      return new Backup(
          unfinished.finish(
              isComplete ? manifest : manifest.asIncomplete(), SigningKey.ofThisUser()));
    }
  }

  private static Map<String, Manifest.Topic> topic(String name, boolean isWhole, String group) {
    var partition =
        new Manifest.Partition(0, 0, 0, Map.of(group, 0L), List.of(), Map.of(), Map.of());
    return Map.of(name, new Manifest.Topic("id", 1, isWhole, 1, Map.of(), List.of(partition)));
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
          backup/3  | other/3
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

  /** Capital letters are complete backups, oldest first. */
  @ParameterizedTest
  @CsvSource({"AbC, AbC", "ABcde, ABde", "ABcdE, BdE", "ABcdEF, EF", "abc, bc"})
  void onlyACompleteBackupPushesACompleteOneOut(String taken, String kept) throws Exception {
    Map<Backup, Character> names = new HashMap<>();
    for (int i = 0; i < taken.length(); i++) {
      char name = taken.charAt(i);
      isComplete = Character.isUpperCase(name);
      Backup backup = write(i, "db");
      names.put(backup, name);
      backup.keep(2);
    }
    assertThat(Backup.list(directory).reversed().stream().map(names::get))
        .containsExactlyElementsOf(kept.chars().mapToObj(name -> (char) name).toList());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "subscription s in orders",
        "the options of the user mapping for a on b in orders"
      })
  void aBackupWithoutCredentialsReplacesNoCompleteOne(String hidden) throws Exception {
    write(1, List.of(), Map.of());
    leftOut = List.of(hidden);
    Backup same = write(2, List.of(), Map.of());
    assertThat(write(3, List.of(), Map.of()).keep(1)).containsExactly(same);
  }

  @Test
  void keepsOnlyBackupsThatCoverSomethingElse() throws Exception {
    List<String> history = List.of("'public.history'");
    write(1, List.of(), topic("orders", false, "billing"));
    write(2, history, topic("audit", false, "billing"));
    write(3, history, topic("orders", true, "billing"));
    Backup withoutKafka = write(4, history, Map.of());
    Backup otherGroup = write(5, history, topic("orders", false, "mail"));
    Backup queue = write(6, history, topic("news", false, "mail"));
    Map<String, Manifest.Topic> grown = new HashMap<>(topic("orders", false, "billing"));
    grown.putAll(topic("news", true, "mail"));
    assertThat(write(7, history, grown).keep(1)).containsExactly(queue, otherGroup, withoutKafka);
  }

  @ParameterizedTest
  @CsvSource({"true, true, 0", "false, false, 0", "false, true, 1"})
  void keepsTheHistoryOfATopicThatWasCreatedAgain(boolean isWhole, boolean isRead, int deleted)
      throws Exception {
    Map<String, Long> groups = isRead ? Map.of("billing", 0L) : Map.of();
    var partitions =
        List.of(new Manifest.Partition(0, 0, 0, groups, List.of(), Map.of(), Map.of()));
    var before = new Manifest.Topic("before", 1, isWhole, 0, Map.of(), partitions);
    var after = new Manifest.Topic("after", 1, isWhole, 0, Map.of(), partitions);
    write(1, List.of(), Map.of("audit", before));
    assertThat(write(2, List.of(), Map.of("audit", after)).keep(1)).hasSize(deleted);
    assertThat(write(3, List.of(), Map.of("audit", after)).keep(1)).hasSize(1);
  }

  /** Writes a backup of a topic that has the offsets from {@code start} to 100. */
  private Backup night(int second, String id, long start, Map<String, Long> offsets)
      throws Exception {
    Map<String, Long> groups = new HashMap<>(offsets);
    groups.replaceAll((_, offset) -> Math.max(offset, start));
    Map<String, Long> lost = new HashMap<>(offsets);
    lost.values().removeIf(offset -> offset >= start);
    var partitions =
        List.of(new Manifest.Partition(start, start, 100, groups, List.of(), lost, Map.of()));
    var topic = new Manifest.Topic(id, 1, false, 100 - start, Map.of(), partitions);
    return write(second, List.of(), Map.of("sales", topic));
  }

  @Test
  void sparesTheLastBackupEachTimeATopicStopsBeingSavedWhole() throws Exception {
    Backup older = night(1, "id", 0, Map.of());
    Backup last = night(2, "id", 0, Map.of());
    Backup read = night(3, "id", 0, Map.of("console", 100L));
    assertThat(read.keep(2)).isEmpty();
    Backup wholeAgain = night(4, "id", 50, Map.of());
    assertThat(wholeAgain.keep(1)).containsExactly(read, older);
    Backup newest = night(5, "id", 50, Map.of("console", 100L));
    newest.keep(1);
    assertThat(Backup.list(directory)).containsExactly(newest, wholeAgain, last);
    last.verify(Trust.SIGNED);
  }

  @Test
  void sparesOneBackupForEachGroupThatLosesRecords() throws Exception {
    night(1, "id", 0, Map.of("mail", 5L, "shop", 60L));
    Backup beforeMail = night(2, "id", 0, Map.of("mail", 10L, "shop", 60L));
    night(3, "id", 20, Map.of("mail", 10L, "shop", 60L)); // Taken without --keep.
    night(4, "id", 30, Map.of("mail", 10L, "shop", 60L)).keep(1);
    night(5, "id", 30, Map.of("mail", 40L, "shop", 60L)).keep(1);
    Backup beforeShop = night(6, "id", 50, Map.of("mail", 40L, "shop", 60L));
    beforeShop.keep(1);
    night(7, "id", 70, Map.of("mail", 40L, "shop", 60L)).keep(1);
    Backup newest = night(8, "id", 80, Map.of("shop", 60L));
    newest.keep(1);
    assertThat(Backup.list(directory)).containsExactly(newest, beforeShop, beforeMail);
  }

  @ParameterizedTest
  @CsvSource({"id, shop, 99, 0", "id, shop, 100, 1", "new, mail, 99, 0", "id, mail, 99, 1"})
  void sparesTheUnreadRecordsOfAGroupOrTopicThatIsGone(
      String id, String remaining, long offset, int deleted) throws Exception {
    night(1, "id", 0, Map.of("mail", offset, "shop", 100L));
    assertThat(night(2, id, 0, Map.of(remaining, 100L)).keep(1)).hasSize(deleted);
  }

  @Test
  void aBackupFromTheFutureIsNeverTheNewest(@TempDir Path other) throws Exception {
    Path file = other.resolve("cutline.prom");
    Backup future = write(Instant.now().plus(Duration.ofDays(30)).getEpochSecond(), "db");
    Metrics.write(file, directory, true);
    assertThat(file).content().containsPattern("timestamp_seconds\\{.*} 0\n");

    Backup marked = write(8, "db");
    Files.createFile(marked.directory().resolve("misdated.txt"));
    Backup newest = write(7, "db");
    Metrics.write(file, directory, true);
    assertThat(file).content().containsPattern("timestamp_seconds\\{.*} 7\n");
    assertThat(Backup.list(directory)).containsExactly(newest, future, marked);
    assertThat(write(9, "db").keep(1)).containsExactly(newest);
  }

  @Test
  void anIncompleteBackupSaysSoAndIsNoSuccess(@TempDir Path other) throws Exception {
    Path file = other.resolve("cutline.prom");
    Backup incomplete = change(write(8, "db"), "COMPLETE", "INCOMPLETE");
    assertThat(incomplete.manifest().coverage().getFirst()).startsWith("incomplete");
    Metrics.write(file, directory, false);
    assertThat(file).content().containsPattern("timestamp_seconds\\{.*} 0\n");

    assertThat(write(7, "db").manifest().coverage().getFirst()).startsWith("databases");
    Metrics.write(file, directory, false);
    assertThat(file).content().containsPattern("timestamp_seconds\\{.*} 7\n");
  }

  @Test
  void aClockThatWasBehindDemotesGoodBackupsOnlyUntilTheNextOne() throws Exception {
    Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
    Backup good = write(tomorrow.getEpochSecond(), "db");
    List<String> progress = new ArrayList<>();
    write(1, "db").reviewDates(progress::add);
    assertThat(progress)
        .singleElement()
        .asString()
        .contains(good.directory() + " has a later date")
        .doesNotContain("Delete");
    assertThat(good.directory().resolve("misdated.txt")).exists();

    write(2, "db").reviewDates(_ -> {});
    assertThat(good.directory().resolve("misdated.txt")).exists();
    write(tomorrow.getEpochSecond() + 1, "db").reviewDates(_ -> {});
    assertThat(good.directory().resolve("misdated.txt")).doesNotExist();
  }

  @Test
  void theMetricsNameEachNewLossForOneNight(@TempDir Path other) throws Exception {
    Path file = other.resolve("cutline.prom");
    String series = "cutline_backup_new_loss{directory=\"" + directory + "\",";
    night(1, "id", 0, Map.of());
    night(2, "id", 0, Map.of("mail", 10L));
    Metrics.write(file, directory, true);
    assertThat(file).content().contains(series + "group=\"\",topic=\"sales\"} 1");
    night(3, "id", 0, Map.of());
    Metrics.write(file, directory, true);
    assertThat(file).content().contains(series + "group=\"mail\",topic=\"sales\"} 1");
    night(4, "id", 0, Map.of());
    Metrics.write(file, directory, true);
    assertThat(file).content().doesNotContain(series);
  }

  @Test
  void theMetricsCountEachGroupsLostOffsetsInTheNewestBackup(@TempDir Path other) throws Exception {
    var partitions =
        List.of(
            new Manifest.Partition(50, 50, 60, Map.of(), List.of(), Map.of("mail", 10L), Map.of()),
            new Manifest.Partition(
                7, 7, 9, Map.of(), List.of(), Map.of("mail", 5L, "\"\\\n", 6L), Map.of()));
    write(
        1, List.of(), Map.of("sales", new Manifest.Topic("id", 1, false, 0, Map.of(), partitions)));
    Path file = other.resolve("cutline.prom");
    Metrics.write(file, directory, true);
    String series = "cutline_backup_lost_offsets{directory=\"" + directory + "\",";
    assertThat(Files.readAllLines(file))
        .endsWith(
            series + "group=\"\\\"\\\\\\n\",topic=\"sales\"} 1",
            series + "group=\"mail\",topic=\"sales\"} 42");

    write(2, List.of(), topic("sales", false, "mail"));
    Metrics.write(file, directory, true);
    assertThat(file).content().doesNotContain(series);
  }

  @ParameterizedTest
  @ValueSource(strings = {"cutline.backup/1", "cutline.backup/4"})
  void namesBothVersionsOfAnotherFormat(String schema) throws Exception {
    Backup backup = change(write(1, "db"), Manifest.SCHEMA, schema);
    assertThatThrownBy(() -> backup.verify(Trust.SIGNED))
        .hasMessageContainingAll(schema, Manifest.SCHEMA, "standard-tools.md")
        .hasMessageNotContaining("damaged");
  }

  @Test
  void ignoresHiddenFilesInADumpAndNamesAnyOtherDifference() throws Exception {
    Backup backup = write(1, List.of(), Map.of());
    Path dump = backup.directory().resolve("orders.dump");
    Files.createFile(dump.resolve(".DS_Store"));
    Files.createDirectory(dump.resolve(".AppleDouble"));
    backup.verify(Trust.SIGNED);

    Files.createFile(dump.resolve("3001.dat"));
    assertThatThrownBy(() -> backup.verify(Trust.SIGNED)).hasMessageEndingWith("remove 3001.dat");
    Files.writeString(dump.resolve("toc.dat"), "other rows");
    assertThatThrownBy(() -> backup.verify(Trust.SIGNED))
        .hasMessageContaining("toc.dat was changed");
    Files.delete(dump.resolve("toc.dat"));
    assertThatThrownBy(() -> backup.verify(Trust.SIGNED))
        .hasMessageContaining("lacks the file toc.dat");
    Files.writeString(dump.resolve("SHA256SUMS"), "");
    assertThatThrownBy(() -> backup.verify(Trust.SIGNED))
        .hasMessageContaining("SHA256SUMS was changed");
  }

  @Test
  void deletesWhatAKilledBackupLeftBehind() throws Exception {
    Path left = Files.createDirectories(directory.resolve("killed.unfinished"));
    Files.write(left.resolve("lock"), new byte[1]);
    try (UnfinishedBackup running = new UnfinishedBackup(directory);
        var _ = new UnfinishedBackup(directory)) {
      assertThat(left).doesNotExist();
      Object lock = Files.getAttribute(running.backup().file("../lock"), "unix:ino");
      if (Files.exists(
          Path.of("/proc/locks"))) { // Without its lock, the next backup would delete it.
        assertThat(Path.of("/proc/locks")).content().contains(":" + lock + " ");
      }
    }
    assertThat(directory).isEmptyDirectory();
  }
}
