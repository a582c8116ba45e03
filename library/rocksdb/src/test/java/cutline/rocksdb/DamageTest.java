package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DamageTest {

  private static final int COMMITS = 120;

  @TempDir(factory = MemoryDisk.class)
  Path temp;

  private final Random random = new Random(1);
  private final History history = new History();
  private Image image = new Image(Map.of());
  private String log = "";

  /** The position in the log, in bytes, where the last commit starts. */
  private int lastCommit;

  @BeforeEach
  void write() throws Exception {
    Path directory = temp.resolve("original");
    for (int incarnation = 0; incarnation < 2; incarnation++) {
      try (RocksDbStore store = Opening.quietly(directory)) {
        for (int i = 0; i < 10; i++) {
          history.commit(store, 300);
        }
      }
    }
    try (RocksDbStore store = Opening.quietly(directory)) {
      for (int i = 0; i < COMMITS; i++) {
        history.commit(store, i % 30 == 10 ? 10_000 : i);
      }
      log = only(Image.of(directory), ".log");
      lastCommit = Image.of(directory).get(log).length;
      history.commit(store, 50);
      image = Image.of(directory);
    }
    assertThat(image.get(log).length).isGreaterThan(32 * 1024);
  }

  private static String only(Image image, String part) {
    assertThat(image.names(part)).hasSize(1);
    return image.names(part).getFirst();
  }

  private Opening open(Image damaged) throws IOException {
    return Opening.of(damaged.writeTo(temp.resolve("copy")));
  }

  private Opening openWithFlip(String file, int position, int bit) throws IOException {
    return open(
        image.with(
            file,
            bytes -> {
              bytes[position] ^= (byte) (1 << bit);
              return bytes;
            }));
  }

  private void assertOpensFullyOrFails(Opening opening, String what) {
    if (opening.error().isEmpty()) {
      assertThat(opening.contents()).as(what).isEqualTo(history.now());
      assertThat(opening.reports()).as(what).isEmpty();
    } else {
      assertThat(opening.error()).as(what).contains(temp.toString());
    }
  }

  /**
   * Without Cutline's own checks, RocksDB would mistake some flipped bits for the end of the log.
   */
  @Test
  void aFlippedBitInTheLogIsDetected() throws Exception {
    byte[] bytes = image.get(log);
    int detected = 0;
    int header = 0;
    for (int position = 0; position < lastCommit; position++) {
      boolean inHeader = position >= header && position < header + 7;
      if (position == header + 7) {
        int length =
            Byte.toUnsignedInt(bytes[header + 4]) | Byte.toUnsignedInt(bytes[header + 5]) << 8;
        header += 7 + length;
      }
      if (inHeader ? position % 3 != 0 : random.nextInt(300) != 0) {
        continue;
      }
      Opening opening = openWithFlip(log, position, random.nextInt(8));
      assertThat(opening.error())
          .as("flip at %d", position)
          .matches(
              ".*/"
                  + log
                  + " is corrupt at offset \\d+, so the store was not opened; check the disk.*");
      detected++;
    }
    assertThat(detected).isGreaterThan(300);
  }

  @Test
  void aFlippedBitInTheLastCommitIsDetected() throws Exception {
    for (int position = lastCommit; position < image.get(log).length; position++) {
      Opening opening = openWithFlip(log, position, random.nextInt(8));
      assertThat(opening.error()).as("flip at %d", position).contains(log, "To accept the loss");
    }
  }

  @Test
  void zerosInTheLogAreDetected() throws Exception {
    for (int from = 0; from + 512 < lastCommit; from += 1_536) {
      int begin = from;
      Opening opening =
          open(image.with(log, bytes -> TornLogTest.zeros(bytes, begin, begin + 512)));
      assertThat(opening.error()).as("zeros at %d", begin).contains("is corrupt at offset");
    }
  }

  @Test
  void aRecordOfZerosIsDetected() throws Exception {
    int first = 7 + Byte.toUnsignedInt(image.get(log)[4]);
    Opening opening = open(image.with(log, bytes -> TornLogTest.zeros(bytes, 0, first)));
    assertThat(opening.error()).contains(log + " is corrupt at offset 0");
  }

  @Test
  void aTruncatedLogBeforeAnotherLogIsDetected() throws Exception {
    String later = "%06d.log".formatted(Integer.parseInt(log.substring(0, 6)) + 50);
    Map<String, byte[]> files = new TreeMap<>(image.files());
    files.put(later, image.get(log));
    files.put(log, Arrays.copyOf(image.get(log), lastCommit + 5));
    assertThat(open(new Image(files)).error())
        .contains(log + " is corrupt at offset " + lastCommit);
  }

  /** A log's first commit is empty, so this removes the first two. */
  @Test
  void aMissingCommitIsDetected() throws Exception {
    int second = 7 + Byte.toUnsignedInt(image.get(log)[4]);
    int third = second + 7 + Byte.toUnsignedInt(image.get(log)[second + 4]);
    Opening opening = open(image.with(log, bytes -> Arrays.copyOfRange(bytes, third, 1_000)));
    assertThat(opening.error()).contains("commits are missing before commit");
  }

  @Test
  void filesOfAnotherStoreAreDetected() throws Exception {
    Image other;
    try (RocksDbStore store = Opening.quietly(temp.resolve("other"))) {
      new History().commit(store, 50);
      other = Image.of(temp.resolve("other"));
    }
    for (String kind : List.of(".log", "IDENTITY")) {
      Opening opening = open(image.with(only(image, kind), _ -> other.get(only(other, kind))));
      assertThat(opening.error()).as(kind).contains("from another directory");
    }
  }

  @Test
  void aFlippedBitInATableIsDetected() throws Exception {
    List<String> tables = image.names(".sst");
    assertThat(tables).isNotEmpty();
    int detected = 0;
    for (String table : tables) {
      int size = image.get(table).length;
      for (int position = random.nextInt(20);
          position < size;
          position += 1 + random.nextInt(120)) {
        Opening opening = openWithFlip(table, position, random.nextInt(8));
        assertOpensFullyOrFails(opening, "flip at %d of %s".formatted(position, table));
        detected += opening.error().isEmpty() ? 0 : 1;
      }
    }
    assertThat(detected).isGreaterThan(20);
  }

  @Test
  void aFlippedBitInTheManifestLosesNothing() throws Exception {
    String manifest = only(image, "MANIFEST");
    for (int position = 0; position < image.get(manifest).length; position++) {
      Opening opening = openWithFlip(manifest, position, random.nextInt(8));
      assertOpensWithAllOrFails(opening, "flip at " + position);
    }
  }

  /** RocksDB has acted on all of these records, so it has deleted the files that they replace. */
  @Test
  void aTruncatedManifestLosesNothing() throws Exception {
    String manifest = only(image, "MANIFEST");
    for (int length = 0; length < image.get(manifest).length; length += 7) {
      int cut = length;
      Opening opening = open(image.with(manifest, bytes -> Arrays.copyOf(bytes, cut)));
      assertOpensWithAllOrFails(opening, cut + " bytes");
    }
  }

  private void assertOpensWithAllOrFails(Opening opening, String what) {
    assertOpensFullyOrFails(new Opening(opening.contents(), List.of(), opening.error()), what);
  }

  @Test
  void aFlippedBitInTheSmallFilesIsDetected() throws Exception {
    for (String file : List.of("CURRENT", "CUTLINE")) {
      for (int bit = 0; bit < 8 * image.get(file).length; bit++) {
        Opening opening = openWithFlip(file, bit / 8, bit % 8);
        assertThat(opening.error()).as("bit %d of %s", bit, file).contains(temp.toString());
      }
    }
  }

  @Test
  void truncatedFilesAreDetected() throws Exception {
    for (String file : List.of("CURRENT", "CUTLINE", image.names(".sst").getFirst())) {
      int size = image.get(file).length;
      for (int length = 0; length < size; length += 1 + size / 20) {
        int cut = length;
        Opening opening = open(image.with(file, bytes -> Arrays.copyOf(bytes, cut)));
        assertThat(opening.error()).as("%s of %d bytes", file, cut).contains(temp.toString());
      }
    }
  }

  @Test
  void missingFilesAreDetected() throws Exception {
    for (String file :
        List.of(
            log, "CURRENT", "IDENTITY", only(image, "MANIFEST"), image.names(".sst").getFirst())) {
      assertThat(open(image.without(file)).error())
          .as("without %s", file)
          .contains(temp.toString());
    }
    Image withoutTables = image.without(log).without("CURRENT");
    for (String table : image.names(".sst")) {
      withoutTables = withoutTables.without(table);
    }
    assertThat(open(withoutTables).error()).contains("CURRENT is missing");
  }

  /** If a power cut interrupts a write, the file can end in zeros. */
  @Test
  void zerosAfterTheEndAreHarmless() throws Exception {
    String manifest = only(image, "MANIFEST");
    for (String file : List.of(log, manifest)) {
      for (int more : new int[] {1, 7, 100, 40_000}) {
        Opening opening =
            open(image.with(file, bytes -> Arrays.copyOf(bytes, bytes.length + more)));
        assertThat(opening.contents()).as(opening.error()).isEqualTo(history.now());
        assertThat(opening.reports()).hasSize(file.equals(log) ? 1 : 0);
      }
    }
  }

  @Test
  void anUndamagedCopyOpensWithoutReports() throws Exception {
    assertThat(open(image)).isEqualTo(new Opening(history.now(), List.of(), ""));
  }
}
