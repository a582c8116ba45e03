package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TornManifestTest {

  @TempDir(factory = MemoryDisk.class)
  Path temp;

  /**
   * At a flush, RocksDB starts a new log, appends to the manifest, and then deletes the old log.
   */
  @Test
  void anInterruptedAppendIsHarmlessButADamagedOneIsRefused() throws Exception {
    History history = new History();
    Path directory = temp.resolve("original");
    Path kept = temp.resolve("kept");
    Image before;
    String log;
    try (RocksDbStore store =
        RocksDbStore.open(directory, _ -> {}, options -> options.setWriteBufferSize(64 << 10))) {
      before = Image.of(directory);
      log = before.names(".log").getLast();
      Files.createLink(kept, directory.resolve(log));
      while (Image.of(directory).names(".log").getLast().equals(log)) {
        history.commit(store, 10_000);
      }
      await().atMost(Duration.ofMinutes(1)).until(() -> !Files.exists(directory.resolve(log)));
    }
    Map<String, byte[]> files = new TreeMap<>(Image.of(directory).files());
    files.put(log, Files.readAllBytes(kept));
    Image image = new Image(files);
    String manifest = image.names("MANIFEST").getLast();
    int size = image.get(manifest).length;

    int intact = before.get(manifest).length;
    for (int length = intact + 1; length < size; length += 20) {
      int cut = length;
      Image torn = image.with(manifest, bytes -> Arrays.copyOf(bytes, cut));
      Opening opening = Opening.of(torn.writeTo(temp.resolve("copy")));
      assertThat(opening.contents()).as(opening.error()).isEqualTo(history.now());
    }

    Image damaged = image.with(manifest, bytes -> Arrays.copyOf(bytes, intact + 10)).without(log);
    Path copy = damaged.writeTo(temp.resolve("copy"));
    assertThat(Opening.error(copy)).contains("commits are missing");
    assertThat(Image.of(copy).names(".sst")).isEqualTo(image.names(".sst"));
  }
}
