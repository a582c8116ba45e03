package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.params.provider.ValueSource;

class LocationFingerprintTest {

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

  private void shell(String command) throws Exception {
    Process shell = new ProcessBuilder("sh", "-ec", command).directory(temp.toFile()).start();
    assertThat(shell.waitFor()).as(command).isZero();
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

  /** The last command does what rsync does: it replaces only the files that have changed. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "rm -r A; cp -a copy A",
        "cp -a copy/* A",
        "tar -cf - -C copy . | tar -xf - -C A",
        "mv copy/*.log copy/CUTLINE.end A"
      })
  void aCopyHasMoved(String command) throws Exception {
    recordLocation();
    shell("cp -a A copy; " + command);
    assertThat(isAtRecordedLocation()).isFalse();
    assertThat(isAtRecordedLocation()).isFalse();
    recordLocation();
    assertThat(isAtRecordedLocation()).isTrue();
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
