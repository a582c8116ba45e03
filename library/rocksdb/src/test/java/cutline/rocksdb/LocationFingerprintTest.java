package cutline.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import cutline.runtime.contract.Contents;
import cutline.runtime.store.Batch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocationFingerprintTest {

  /** What Kubernetes does to a volume with {@code fsGroup}. */
  private static final String MOUNT = "chown -R $(id -u) A; chmod -R g+rwX A";

  /** Puts the copy back in place, so that files keep their inode numbers and birth times. */
  private static final String OVERWRITE =
      "for f in A/*; do [ -e copy/${f#*/} ] || rm $f; done; cp -a copy/* A";

  /**
   * What {@code rsync -r --inplace --delete} does: it preserves no times, and skips a file that has
   * the same modification time.
   */
  private static final String RSYNC_IN_PLACE =
      """
      for f in A/*; do [ -e copy/${f#*/} ] || rm $f; done
      for f in copy/*; do
        to=A/${f#*/}
        if [ ! -e $to ] || [ $f -nt $to ] || [ $f -ot $to ] || ! cmp -s $f $to; then cat $f >$to; fi
      done
      """;

  @TempDir Path temp;

  private final History history = new History();
  private final List<String> reports = new ArrayList<>();
  private Path directory = Path.of("");

  @BeforeEach
  void create() throws Exception {
    directory = temp.resolve("A");
    try (RocksDbStore store = open()) {
      assertThat(store.isAtRecordedLocation()).isFalse();
      history.commit(store, 1_000);
    }
  }

  private RocksDbStore open() throws Exception {
    return RocksDbStore.open(directory, reports::add);
  }

  private boolean isAtRecordedLocation() throws Exception {
    try (RocksDbStore store = open()) {
      assertThat(Contents.of(store, "")).isEqualTo(history.now());
      return store.isAtRecordedLocation();
    }
  }

  private void recordLocation() throws Exception {
    try (RocksDbStore store = open()) {
      store.recordLocation();
    }
  }

  /** Opens the store, and then leaves its files as a crash would. */
  private void crash() throws Exception {
    try (var _ = open()) {
      // A directory in the draft's place keeps closing from replacing a file. The rest is undone.
      shell("cp -a A crashed; mkdir A/" + StoreDirectory.DRAFT);
    }
    shell("for f in crashed/*.log crashed/CUTLINE.end; do cat $f >A/${f#*/}; done");
    shell("rm -r crashed A/" + StoreDirectory.DRAFT);
  }

  private void shell(String command) throws Exception {
    Process shell = new ProcessBuilder("sh", "-ec", command).directory(temp.toFile()).start();
    assertThat(shell.waitFor()).as(command).isZero();
  }

  private void assumeBirthTimes() throws Exception {
    Process stat = new ProcessBuilder("stat", "-c", "%W", directory.toString()).start();
    String birth = new String(stat.getInputStream().readAllBytes(), UTF_8);
    assumeTrue(birth.matches("[1-9]\\d*\n"), "this isn't a Linux file system with birth times");
  }

  /** Does what a message tells the operator to do. */
  private static Path follow(String message) throws IOException {
    return Files.createFile(Path.of(message.replaceFirst(".*create the file ", "")));
  }

  private Path trust() throws Exception {
    try (RocksDbStore store = open()) {
      return follow(store.howToTrust());
    }
  }

  @Test
  void aNewStoreCountsAsMovedUntilItsLocationIsRecorded() throws Exception {
    assertThat(isAtRecordedLocation()).isFalse();
    recordLocation();
    assertThat(isAtRecordedLocation()).isTrue();
    assertThat(reports).isEmpty();
  }

  @Test
  void deletingEveryKeyKeepsTheRecordedLocation() throws Exception {
    try (RocksDbStore store = open()) {
      store.recordLocation();
      Batch batch = new Batch();
      batch.deletePrefix("");
      store.commit(batch);
    }
    try (RocksDbStore store = open()) {
      assertThat(store.isAtRecordedLocation()).isTrue();
    }
  }

  /** A service manager may reset the directory's permissions at every start. */
  @ParameterizedTest
  @ValueSource(strings = {"chmod 755 A", "cp -a A copy", "mv A away; mv away A"})
  void theOriginalHasNotMoved(String command) throws Exception {
    recordLocation();
    shell(command);
    assertThat(isAtRecordedLocation()).isTrue();
  }

  @Test
  void aClosedStoreSurvivesNewPermissions() throws Exception {
    assumeBirthTimes();
    recordLocation();
    for (int mount = 0; mount < 2; mount++) {
      shell(MOUNT);
      assertThat(isAtRecordedLocation()).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true", "chmod 755 A, true", "chmod -R g+rwX A, false"})
  void aCrashedStoreHasMovedOnlyIfItsFilesWereTouched(String command, boolean isInPlace)
      throws Exception {
    recordLocation();
    crash();
    shell(command);
    assertThat(isAtRecordedLocation()).isEqualTo(isInPlace);
  }

  /**
   * The last three commands do what rsync can do: they skip the format file, and leave the end mark
   * with a new inode number, or with its old one. The copy is from the store's last run, so it
   * differs as little as possible.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm -r A; cp -a copy A",
        "cp -a copy/* A",
        "cp -a copy/* A; " + MOUNT,
        "tar -cf - -C copy . | tar -xf - -C A",
        "mv copy/*.log copy/CUTLINE.end A",
        "touch -t 202001010000 copy/CUTLINE.end; cp -p copy/*.log copy/CUTLINE.end A",
        "rm A/CUTLINE.end; cp copy/CUTLINE.end copy/*.log A"
      })
  void aCopyHasMoved(String command) throws Exception {
    try (RocksDbStore store = open()) {
      store.recordLocation();
      shell("cp -a A copy");
      new History("lost").commit(store, 1_000);
    }
    shell(command);
    assertThat(isAtRecordedLocation()).isFalse();
    assertThat(isAtRecordedLocation()).isFalse();
    recordLocation();
    assertThat(isAtRecordedLocation()).isTrue();
  }

  @Test
  void aCopyOfAnOpenStoreHasMovedEvenIfItOverwritesTheOriginal() throws Exception {
    try (RocksDbStore store = open()) {
      store.recordLocation();
      shell("cp -a A copy");
      new History("lost").commit(store, 1_000);
    }
    shell(RSYNC_IN_PLACE);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void aCopyOfACrashedStoreHasMovedOnceTheOriginalHasRunAgain() throws Exception {
    recordLocation();
    crash();
    shell("cp -a A copy");
    crash();
    shell(RSYNC_IN_PLACE);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        OVERWRITE,
        "for f in A/*; do [ -e copy/${f#*/} ] || rm $f; done; rm copy/CUTLINE; cp copy/* A"
      })
  void aCopyOfAClosedStoreHasMovedEvenIfItOverwritesTheOriginal(String command) throws Exception {
    recordLocation();
    shell("cp -a A copy");
    assertThat(isAtRecordedLocation()).isTrue();
    shell(command);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void theFingerprintOfTheFirstReleaseStillCounts() throws Exception {
    String recorded =
        Files.getAttribute(directory.resolve("CUTLINE"), "unix:ctime")
            + " "
            + Files.getAttribute(directory.resolve("CUTLINE.end"), "unix:ino");
    LocationFingerprint location = new LocationFingerprint(directory);
    assertThat(location.isAtRecordedLocation(recorded.getBytes(UTF_8), true, reports::add))
        .isTrue();
  }

  @Test
  void aForgottenLocationStaysForgotten() throws Exception {
    recordLocation();
    try (RocksDbStore store = open()) {
      assertThat(store.forgetLocation()).isTrue();
    }
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void anOperatorsDecisionSurvivesANewMount() throws Exception {
    assumeBirthTimes();
    trust();
    shell(MOUNT);
    try (RocksDbStore store = open()) {
      assertThat(store.isAtRecordedLocation()).isTrue();
      follow(store.howToAcceptLoss());
    }
    shell(MOUNT);
    try (RocksDbStore store = open()) {
      assertThat(store.hasAcceptedLoss()).isTrue();
    }
  }

  @Test
  void trustDoesNotComeBackWithABackup() throws Exception {
    trust();
    shell("cp -a A copy");
    assertThat(isAtRecordedLocation()).isTrue();
    shell(OVERWRITE);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void trustDoesNotCoverACopyThatIsPutBackLater() throws Exception {
    shell("cp -a A copy");
    trust();
    shell("mv A/TRUST-* copy; " + OVERWRITE);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void trustThatWasNotNeededDoesNotComeBackWithACopyOfTheSameRun() throws Exception {
    try (RocksDbStore store = open()) {
      follow(store.howToTrust());
      shell("cp -a A copy");
      store.recordLocation();
    }
    shell(OVERWRITE);
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @Test
  void anOperatorCanTrustAStore() throws Exception {
    Path file = trust();
    assertThat(isAtRecordedLocation()).isTrue();
    assertThat(file).doesNotExist();
    assertThat(isAtRecordedLocation()).isTrue();
    assertThat(reports).singleElement().asString().contains("is trusted", file.toString());
  }

  @Test
  void trustIsNotCopied() throws Exception {
    trust();
    shell("cp -a A copy; rm -r A; mv copy A");
    assertThat(isAtRecordedLocation()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "truncate -s -1 $log",
        "truncate -s -600 $log; truncate -s +600 $log",
        "truncate -s $before $log",
        "truncate -s 0 $log",
        "truncate -s -1 $log; printf '!' >>$log"
      })
  void aDamagedEndIsRefusedUntilAnOperatorAcceptsTheLoss(String damage) throws Exception {
    recordLocation();
    for (int loss = 0; loss < 2; loss++) {
      String variables;
      try (RocksDbStore store = open()) {
        Image image = Image.of(directory);
        String log = image.names(".log").getLast();
        variables = "log=A/%s before=%d; ".formatted(log, image.get(log).length);
        new History("lost").commit(store, 1_000);
        // Cut off what closing writes, so that the damage hits the commit.
        variables += "truncate -s %d $log; ".formatted(Files.size(directory.resolve(log)));
        follow(store.howToTrust());
      }
      shell(variables + damage);
      String refusal = Opening.error(directory);
      assertThat(refusal).contains(".log ", "To accept the loss of confirmed commits");
      assertThat(Opening.error(directory)).isEqualTo(refusal);

      Path file = follow(refusal);
      assertThat(isAtRecordedLocation()).isFalse();
      assertThat(reports.getLast()).contains("has accepted a loss", file.toString());
      assertThat(isAtRecordedLocation()).isFalse();
    }
  }

  @Test
  void aStoreWithoutRocksDbsFilesIsNotNew() throws Exception {
    shell("find A -type f ! -name 'CUTLINE*' -delete");
    assertThat(Opening.error(directory)).contains("CURRENT is missing");
  }
}
