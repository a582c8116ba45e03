package cutline.runtime.keyed;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.Progress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CellIndexesTest {

  /** UTF-8 and strings sort some of these differently. Only a range's bound can have the last. */
  private static final List<String> PARTS =
      List.of("", "\0", "?", "a", "abcd", "é", "\uD7FF", "\uE000", "\uFFFF", "😀", "\uD83D");

  private static String key(Random random, int parts) {
    return random.ints(4, 0, parts).mapToObj(PARTS::get).collect(Collectors.joining());
  }

  @Test
  @Tag("repeated")
  void bothActLikeASortedSetWhileItGrowsAndShrinks() {
    for (int seed = 0; seed < Integer.getInteger("cutline.repeat", 1); seed++) {
      Random random = new Random(seed);
      NavigableSet<String> expected = new TreeSet<>();
      CellTable table = new CellTable(seed);
      KeyOrder order = new KeyOrder(table.toArray(), new Progress());
      for (int turn = 0; turn < 10_000 || !expected.isEmpty(); turn++) {
        String key = key(random, PARTS.size() - 1);
        if (turn >= 10_000 && !expected.contains(key)) {
          key = expected.ceiling(key) == null ? expected.first() : expected.ceiling(key);
        }
        if (expected.add(key)) {
          table.add(key, new Cell(key, new byte[1]));
          order.put(key, new Cell(key, null));
        } else {
          expected.remove(key);
          table.remove(key);
          order.remove(key);
        }
        if (turn % 3_000 == 0) {
          order = new KeyOrder(table.toArray(), new Progress());
        }
        String bound = key(random, PARTS.size());
        assertThat(table.get(bound) != null).isEqualTo(expected.contains(bound));
        assertThat(order.ceiling(bound)).isEqualTo(expected.ceiling(bound));
        assertThat(order.lower(bound)).isEqualTo(expected.lower(bound));
        if (turn % 100 == 0 && key.compareTo(bound) <= 0) {
          List<String> range = new ArrayList<>();
          order.visit(key, bound, cell -> range.add(cell.key()));
          assertThat(range).isEqualTo(List.copyOf(expected.subSet(key, bound)));
        }
      }
      assertThat(table.capacity()).isEqualTo(new CellTable(seed).capacity());
    }
  }

  @Test
  void sortsKeysThatShareALongStart() {
    Random random = new Random(0);
    NavigableSet<String> expected = new TreeSet<>();
    while (expected.size() < 1_000) {
      expected.add("é/".repeat(30 + random.nextInt(3) * 20) + key(random, PARTS.size() - 1));
    }
    List<String> keys = new ArrayList<>(expected);
    Collections.shuffle(keys, random);
    Cell[] cells = keys.stream().map(key -> new Cell(key, null)).toArray(Cell[]::new);

    List<String> sorted = new ArrayList<>();
    new KeyOrder(cells, new Progress()).visit("", null, cell -> sorted.add(cell.key()));

    assertThat(sorted).isEqualTo(List.copyOf(expected));
  }

  /** All these keys have the same {@code hashCode}. */
  @Test
  void whichKeysCollideDependsOnTheSeed() {
    List<String> keys =
        IntStream.range(0, 1 << 14)
            .mapToObj(each -> Integer.toBinaryString(each | 1 << 14))
            .map(bits -> bits.replace("0", "Aa").replace("1", "BB"))
            .toList();
    CellTable known = new CellTable(1);
    CellTable secret = new CellTable(2);

    List<String> chosen = keys.stream().filter(key -> (known.hash(key) >> 24 & 127) == 0).toList();

    assertThat(chosen).hasSizeBetween(64, 256);
    assertThat(chosen.stream().map(key -> secret.hash(key) >> 24 & 127).distinct())
        .hasSizeGreaterThan(40);
  }
}
