package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import cutline.runtime.contract.Contents;
import cutline.runtime.store.Store.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class FaultyDiskTest {

  @TempDir Path temp;

  private interface Fault {
    void strike(Path directory) throws Throwable;
  }

  /**
   * Lets the disk fail after 0 to 7 commits, and checks each time that no commit is lost. Returns
   * the last error message.
   */
  private String failAtEveryCommit(Fault fault) throws Throwable {
    History history = new History();
    Path directory = temp.resolve("A");
    String message = "";
    for (int incarnation = 0; incarnation < 8; incarnation++) {
      try (RocksDbStore store = Opening.quietly(directory)) {
        for (int commit = 0; commit < incarnation; commit++) {
          history.commit(store, 100);
        }
        assertThat(Contents.of(store, "")).isEqualTo(history.now());
        fault.strike(directory);
        message = error(() -> history.commit(store, 100));
        String stopped =
            "the store in " + directory + " can no longer be used, because a commit failed";
        assertThat(error(() -> history.commit(store, 100))).isEqualTo(stopped);
        assertThat(error(() -> store.scan("", (_, _) -> {}))).isEqualTo(stopped);
      }
      assertThat(Opening.of(directory)).isEqualTo(new Opening(history.now(), List.of(), ""));
    }
    return message;
  }

  private static String error(org.assertj.core.api.ThrowableAssert.ThrowingCallable attempt) {
    StoreException exception = catchThrowableOfType(StoreException.class, attempt);
    assertThat(exception).as("failure").isNotNull();
    return String.valueOf(exception.getMessage());
  }

  @Test
  void aFullDiskStopsTheStore() throws Throwable {
    assertThat(failAtEveryCommit(FaultyDisk::fill))
        .startsWith("cannot write to the store in " + temp.resolve("A") + ": ")
        .contains("No space left on device")
        .endsWith("; free up space on that disk");
  }

  @Test
  void aFailedSyncIsNotRetried() throws Throwable {
    assertThat(failAtEveryCommit(FaultyDisk::failSync))
        .startsWith("cannot write to the store in " + temp.resolve("A") + ": ")
        .endsWith("; check the disk, and do not continue with an older copy of the data");
  }

  @Test
  void aWaitingStoreRepeatsTheCommitOnceThereIsRoom() throws Throwable {
    History history = new History();
    Path directory = temp.resolve("A");
    List<String> lines = new ArrayList<>();
    try (WaitingStore store = new WaitingStore(directory, lines::add)) {
      history.commit(store, 100);
      FaultyDisk.fill(directory);
      history.commit(store, 100);
      assertThat(String.join("\n", lines)).containsSubsequence("is full", "has room again");
      assertThat(store.waitReason()).isNull();
      FaultyDisk.fill(directory);
      store.recordLocation();
      assertThat(error(() -> Opening.quietly(directory))).as("still locked").isNotEmpty();
      store.stopWaiting();
      FaultyDisk.fill(directory);
      assertThat(error(() -> history.commit(store, 100))).contains("No space left");
    }
    assertThat(Opening.of(directory)).isEqualTo(new Opening(history.now(), List.of(), ""));
    try (WaitingStore store = new WaitingStore(directory, lines::add)) {
      assertThat(store.isAtRecordedLocation()).isTrue();
    }
  }
}
