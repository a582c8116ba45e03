package cutline.bank.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.ConfigurationException;
import cutline.bank.config.Member;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotArchiveTest {

  @TempDir private Path parent;

  private Path directory;

  @BeforeEach
  void setDirectory() {
    directory = parent.resolve("data").resolve("snapshots");
  }

  private SnapshotArchive archive(int maxSnapshots) {
    return new SnapshotArchive(directory, maxSnapshots);
  }

  private SnapshotArchive archive() {
    return archive(SnapshotArchive.MAX_SNAPSHOTS);
  }

  private List<String> add(SnapshotArchive to, long first, long last) throws Exception {
    for (long number = first; number <= last; number++) {
      to.add(Archived.number(number));
    }
    return ids(to);
  }

  private static List<String> ids(SnapshotArchive archive) throws ConfigurationException {
    return archive.names().stream().map(ArchiveName::id).toList();
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> Objects.requireNonNull(file.getFileName()).toString()).toList();
    }
  }

  @Test
  void archivedSnapshotsCanBeReadBack() throws Exception {
    SnapshotArchive archive = archive();
    assertThat(archive.names()).isEmpty();
    ArchivedSnapshot snapshot = Archived.number(7);
    ArchiveName name = archive.add(snapshot);
    assertThat(name).isEqualTo(new ArchiveName("aade64b1", "A.1.7"));
    assertThat(archive.names()).containsExactly(name);
    assertThat(archive.read(name)).isEqualTo(snapshot);
    assertThat(files()).containsExactly("aade64b1-A.1.7.json");
    assertThat(Files.readString(directory.resolve(name.file())))
        .startsWith("{\"schema\":\"cutline.snapshot/1\",\"id\":\"A.1.7\",\"initiator\":\"A\",")
        .contains(
            ",\"durationMicros\":4873,\"bank\":\"aade64b1881ed4f364a2075f52bbedd4\",\"tag\":\"aade64b1\",\"sha256")
        .endsWith("\"}\n")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"../../etc/passwd", "a.b.c", "*", "~", "Ü ?\0", "🏦", "-", "x\ny", "CON", "%2E"})
  void namesCannotPointOutsideTheDirectory(String initiator) throws Exception {
    ArchivedSnapshot snapshot = Archived.of(Archived.BANK, initiator, 3);
    ArchiveName name = archive().add(snapshot);
    assertThat(name.id()).isEqualTo(snapshot.id().toString());
    assertThat(archive().names()).containsExactly(name);
    assertThat(archive().read(name)).isEqualTo(snapshot);
    assertThat(files()).containsExactly(name.file());
  }

  @Test
  void aSnapshotThatIsKeptOutlivesNewerOnes() throws Exception {
    SnapshotArchive archive = archive(2);
    archive.keep(archive.add(Archived.number(1)));
    assertThat(add(archive, 2, 5)).containsExactly("A.1.1", "A.1.4", "A.1.5");
  }

  @Test
  void longNamesAreShortened() throws Exception {
    String initiator = "🏦".repeat(32);
    ArchivedSnapshot one = Archived.of(Archived.BANK, initiator + "1", 3);
    ArchivedSnapshot other = Archived.of(Archived.BANK, initiator + "2", 3);
    archive().add(one);
    archive().add(other);
    assertThat(archive().names()).hasSize(2);
    ArchiveName found = archive().find(other.id().toString(), null);
    assertThat(archive().read(found)).isEqualTo(other);
  }

  /** Runs the shell command that docs/formats.md recommends for checking an archived snapshot. */
  @Test
  void theChecksumCanBeVerifiedInAShell() throws Exception {
    String file = archive().add(Archived.number(7)).file();
    Process shell =
        new ProcessBuilder(
                "sh",
                "-c",
                "sed 's/,\"sha256\":\"[0-9a-f]*\"}$/}/' \"$1\" | sha256sum;"
                    + " sed 's/.*\"sha256\":\"\\([0-9a-f]*\\)\"}$/\\1/' \"$1\"",
                "sh",
                directory.resolve(file).toString())
            .redirectErrorStream(true)
            .start();
    List<String> output =
        new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    assertThat(output).hasSize(2);
    assertThat(output.getFirst()).isEqualTo(output.getLast() + "  -");
  }

  @Test
  void aFileWithoutATagIsRefused() throws Exception {
    ArchiveName name = archive().add(Archived.number(7));
    String untagged = Archived.number(7).json().replace(",\"tag\":\"aade64b1\"", "");
    Files.write(directory.resolve(name.file()), JsonChecksum.seal(untagged));
    assertRefused(name, "is not a complete and consistent snapshot");
  }

  private void assertRefused(ArchiveName name, String... words) {
    assertThatThrownBy(() -> archive().read(name))
        .isInstanceOf(ConfigurationException.class)
        .message()
        .startsWith(directory.resolve(name.file()).toString())
        .contains(words)
        .hasLineCount(1);
  }

  @Test
  void anyFlippedBitIsNoticed() throws Exception {
    ArchiveName name = archive().add(Archived.number(7));
    Path file = directory.resolve(name.file());
    byte[] bytes = Files.readAllBytes(file);
    for (int at = 0; at < bytes.length; at++) {
      for (int bit = 0; bit < 8; bit++) {
        byte[] damaged = bytes.clone();
        damaged[at] ^= (byte) (1 << bit);
        assertThatThrownBy(() -> JsonChecksum.open("x.json", damaged))
            .isInstanceOf(ConfigurationException.class)
            .hasMessageStartingWith("x.json does not ");
      }
    }
    bytes[100] ^= 1;
    Files.write(file, bytes);
    assertRefused(name, " does not match its checksum; it was damaged or changed");
  }

  @Test
  void truncatedFilesAreNoticed() throws Exception {
    ArchiveName name = archive().add(Archived.number(7));
    Path file = directory.resolve(name.file());
    byte[] bytes = Files.readAllBytes(file);
    for (int length = 0; length < bytes.length; length++) {
      byte[] torn = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> JsonChecksum.open("x.json", torn))
          .isInstanceOf(ConfigurationException.class);
    }
    Files.write(file, Arrays.copyOf(bytes, 90));
    assertRefused(
        name, " does not end with a checksum; it is truncated, or not an archived snapshot");
    Files.write(file, new byte[0]);
    assertRefused(name, "truncated");
    Files.write(file, bytes, StandardOpenOption.TRUNCATE_EXISTING);
    Files.write(file, new byte[] {'\n'}, StandardOpenOption.APPEND);
    assertRefused(name, "does not end with a checksum");
  }

  /** Anyone can compute a valid checksum, so the archive must also check a file's content. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "cutline.snapshot/1>cutline.snapshot/2",
        "COMPLETE>INCOMPLETE",
        "\"id\":\"A.1.7\">\"id\":\"A.1\"",
        "\"id\":\"A.1.7\">\"id\":null",
        "\"Y\":0>\"Y\":-1",
        "\"Y\":0>\"Y\":5",
        "\"Y\":0>\"Y\":null",
        "\"Y\":0>\"Y\":9223372036854775808",
        "[7,49]>[0,49]",
        "[7,49]>[7,50]",
        "[7,49]>7",
        "\"from\":\"Y\",\"to\":\"A\">\"from\":\"A\",\"to\":\"Y\"",
        "\"expected\":1000>\"expected\":1001",
        "\"startedAt\":>\"started\":",
        "2026-11-20T10:18>2026-11-20 10:18",
        "\"durationMicros\":4873>\"durationMicros\":1e30",
        "\"initiator\":\"A\">\"initiator\":\"Y\"",
        "\"from\":\"A\">\"from\":\"B\"",
        "\"markers\":6,>",
        "\"A\":793>\"A\":793,\"A\":793",
        "aade64b1881ed4f3>../../etc/passwd",
        "{\"schema\">[\"schema\""
      })
  void invalidSnapshotsAreRejected(String change) throws Exception {
    String[] fields = change.split(">", 2);
    ArchiveName name = archive().add(Archived.number(7));
    String json = Archived.number(7).json();
    assertThat(json).contains(fields[0]);
    Files.write(
        directory.resolve(name.file()), JsonChecksum.seal(json.replace(fields[0], fields[1])));
    assertRefused(name, "is not a complete and consistent snapshot");
  }

  @ParameterizedTest
  @CsvSource({
    "aade64b1>bade64b1, bade64b1-A.1.7.json",
    "'\"id\":\"A.1.7\">\"id\":\"A.1.8\"', aade64b1-A.1.8.json"
  })
  void renamedFilesAreRejected(String change, String own) throws Exception {
    String[] fields = change.split(">", 2);
    ArchiveName name = archive().add(Archived.number(7));
    String json = Archived.number(7).json().replace(fields[0], fields[1]);
    Files.write(directory.resolve(name.file()), JsonChecksum.seal(json));
    assertRefused(name, "was renamed; its original name is " + own);
  }

  @Test
  void fieldsOfLaterVersionsAreIgnored() throws Exception {
    ArchiveName name = archive().add(Archived.number(7));
    String json = Archived.number(7).json().replace("{\"schema\"", "{\"new\":[{}],\"schema\"");
    Files.write(directory.resolve(name.file()), JsonChecksum.seal(json));
    assertThat(archive().read(name)).isEqualTo(Archived.number(7));
  }

  @Test
  void foreignFilesAreIgnored() throws Exception {
    ArchiveName name = archive().add(Archived.number(7));
    Files.writeString(directory.resolve("notes.txt"), "mine");
    Files.writeString(directory.resolve("package-lock.json"), "{}");
    Files.writeString(directory.resolve(".hidden"), "");
    Files.createDirectory(directory.resolve("aade64b1-A.1.8.json"));
    Files.createSymbolicLink(
        directory.resolve("aade64b1-A.1.9.json"), directory.resolve("notes.txt"));
    assertThat(archive().names()).containsExactly(name);
    assertThat(add(archive(1), 10, 11)).containsExactly("A.1.11");
    assertThat(files()).contains("notes.txt", "package-lock.json", ".hidden");
  }

  @Test
  void theArchiveMustBeADirectory() throws Exception {
    Path file = Files.writeString(parent.resolve("file"), "");
    SnapshotArchive archive = new SnapshotArchive(file, SnapshotArchive.MAX_SNAPSHOTS);
    assertThatThrownBy(archive::names)
        .isInstanceOf(ConfigurationException.class)
        .hasMessage(file + " is not a directory");
    assertThatThrownBy(() -> archive.add(Archived.number(7))).isInstanceOf(IOException.class);
  }

  @Test
  void theLatestSnapshotsAreKept() throws Exception {
    assertThat(add(archive(3), 1, 20)).containsExactly("A.1.18", "A.1.19", "A.1.20");
  }

  @Test
  void aBankDeletesOnlyItsOwnSnapshots() throws Exception {
    archive(2).add(Archived.of(Archived.OTHER_BANK, "B", 1));
    ArchiveName damaged = archive(2).add(Archived.of(Archived.OTHER_BANK, "B", 2));
    Files.writeString(directory.resolve(damaged.file()), "{");
    assertThat(add(archive(2), 1, 4)).containsExactly("B.1.1", "B.1.2", "A.1.3", "A.1.4");
  }

  @Test
  void aBankOfClientsDeletesNothingBecauseAnEarlierOneMayHaveItsId() throws Exception {
    TrafficSettings traffic = TrafficSettings.irregular(Duration.ZERO, DurationRange.NONE, 1, 1);
    List<Member> members = List.of(new Member("1", "one", 1), new Member("2", "two", 2));
    BankDefinition branches = BankDefinition.ofBranches(1_000, members, traffic);
    SnapshotArchiver archiver = new SnapshotArchiver(archive(1), _ -> {});
    for (int number = 1; number <= 2; number++) {
      BankDefinition clients = BankDefinition.ofClients(members, List.of(500L, 500L), traffic);
      archiver.keep(clients, Archived.of(clients.id(), "1", number).snapshot());
      archiver.keep(clients.address(), Archived.of(clients.id(), "2", number).snapshot());
      archiver.keep(branches, Archived.of(branches.id(), "A", number).snapshot());
    }
    assertThat(ids(archive())).containsExactly("1.1.1", "2.1.1", "1.1.2", "2.1.2", "A.1.2");
  }

  @Test
  void clockChangesDoNotDeleteNewSnapshots() throws Exception {
    add(archive(3), 1, 3);
    for (String file : files()) {
      Instant ahead = Instant.now().plus(Duration.ofDays(10_000));
      Files.setLastModifiedTime(directory.resolve(file), FileTime.from(ahead));
    }
    assertThat(add(archive(3), 4, 6)).containsExactly("A.1.4", "A.1.5", "A.1.6");
  }

  private void snapshotsOfTwoBanks() throws Exception {
    archive().add(Archived.number(1));
    archive().add(Archived.number(17));
    archive().add(Archived.of(Archived.OTHER_BANK, "A", 1));
    archive().add(Archived.of(Archived.OTHER_BANK, "B", 5));
  }

  @ParameterizedTest
  @CsvSource({
    "A.1.17, aade64b1-A.1.17",
    "A.1.1, 01234567-A.1.1",
    "B, 01234567-B.1.5",
    "aade64b1-A.1.1, aade64b1-A.1.1",
    "01234567-B, 01234567-B.1.5"
  })
  void aPrefixOfAnIdIsEnough(String word, String found) throws Exception {
    snapshotsOfTwoBanks();
    assertThat(archive().find(word, null).qualified()).isEqualTo(found);
  }

  @Test
  void theBanksOwnSnapshotsArePreferred() throws Exception {
    snapshotsOfTwoBanks();
    assertThat(archive().find("A.1.1", Archived.BANK).qualified()).isEqualTo("aade64b1-A.1.1");
    assertThat(archive().find("B.1.5", Archived.BANK).qualified()).isEqualTo("01234567-B.1.5");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          aade64b1 | aade64b1 matches several snapshots: A.1.1, A.1.17
          A.1.27   | there is no snapshot A.1.27 in $DIR; the newest is B.1.5
          """)
  void ambiguousOrUnknownIdsAreErrors(String word, String message) throws Exception {
    snapshotsOfTwoBanks();
    assertThatThrownBy(() -> archive().find(word, null))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage(message.replace("$DIR", directory.toString()));
  }

  @Test
  void aNewBankDoesNotStartFromAnAmbiguousId() throws Exception {
    snapshotsOfTwoBanks();
    TrafficSettings traffic = TrafficSettings.irregular(Duration.ZERO, DurationRange.NONE, 1, 1);
    BankDefinition bank =
        BankDefinition.ofBranches(1_000, List.of(new Member("A", "one", 1)), traffic);
    assertThatThrownBy(() -> archive().startFrom("A.1.1", bank, Map.of()))
        .hasMessageEndingWith("aade64b1-A.1.1, 01234567-A.1.1");
  }

  @Test
  void anEmptyArchiveSaysSo() {
    assertThatThrownBy(() -> archive().find("A.1.1", null))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage("there is no snapshot A.1.1 in %s; the archive is empty", directory);
  }

  @Test
  void twoProcessesCanWriteAtTheSameTime() throws Exception {
    List<Future<?>> writers = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      for (String bank : List.of(Archived.BANK, Archived.OTHER_BANK)) {
        SnapshotArchive archive = archive(20);
        writers.add(
            threads.submit(() -> {
              for (long number : LongStream.rangeClosed(1, 50).toArray()) {
                archive.add(Archived.of(bank, "A", number));
                archive.add(Archived.of(Archived.BANK, "B", 1));
              }
              return null;
            }));
      }
    }
    for (Future<?> writer : writers) {
      writer.get();
    }
    List<ArchiveName> left = archive().names();
    assertThat(left).hasSizeBetween(2, 42);
    for (ArchiveName name : left) {
      archive().read(name);
    }
    assertThat(files()).hasSameSizeAs(left);
  }

  @Test
  void ctrlCDoesNotPreventArchiving() throws Exception {
    Thread.currentThread().interrupt();
    try {
      archive().add(Archived.number(7));
      assertThat(Thread.currentThread().isInterrupted()).isTrue();
    } finally {
      boolean _ = Thread.interrupted();
    }
    assertThat(ids(archive())).containsExactly("A.1.7");
  }

  @Test
  void theChecksumCoversTheBytesAndNotJustTheirText() {
    byte[] line = JsonChecksum.seal("{\"\uFFFD\":1}");
    line[2] = (byte) 0xf0; // An incomplete character, which also decodes to U+FFFD.
    assertThatThrownBy(() -> JsonChecksum.open("x.json", line))
        .hasMessageContaining("does not match its checksum");
  }

  @Test
  void aSnapshotWithTheSameBankAndIdReplacesNothing() throws Exception {
    ArchiveName first = archive().add(Archived.number(7));
    ArchivedSnapshot second =
        new ArchivedSnapshot(Archived.BANK, Archived.of(Archived.OTHER_BANK, "A", 7).snapshot());
    archive().add(second);
    ArchivedSnapshot sameTag =
        new ArchivedSnapshot(Archived.OTHER_BANK, Archived.number(7).snapshot());
    assertThatThrownBy(() -> archive().add(sameTag)).hasMessageContaining("a different snapshot");
    assertThat(archive().read(first)).isEqualTo(Archived.number(7));
    assertThat(archive().read(archive().find("A.1.7", Archived.BANK))).isEqualTo(second);
  }
}
