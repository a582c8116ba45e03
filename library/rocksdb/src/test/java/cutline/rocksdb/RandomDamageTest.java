package cutline.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Damages files at random. The store must then open with all its contents, or fail with a message
 * that names a file.
 */
@Tag("long")
@Tag("repeated")
class RandomDamageTest {

  private static final int TRIALS = 30 * Integer.getInteger("cutline.repeat", 1);
  private static final long SEED = Long.getLong("cutline.seed", 1);

  private static final Pattern NAMES_A_FILE = Pattern.compile("/copy/[A-Z0-9]|cutline\\.store/\\d");

  enum Kind {
    FLIPPED,
    CUT,
    EXCHANGED,
    OF_ANOTHER_DIRECTORY,
    OF_EARLIER_TIMES
  }

  /** A copy of the directory after {@code commits} commits. */
  private record Moment(Image image, int commits) {}

  private record Damage(String what, Moment moment, Image image) {}

  @TempDir(factory = MemoryDisk.class)
  Path temp;

  private final History history = new History("ours");
  private List<Moment> ours = List.of();
  private List<Moment> others = List.of();

  @BeforeEach
  void write() throws Exception {
    ours = recordMoments("A", history, 1);
    others = recordMoments("B", new History("theirs"), 2);
  }

  private List<Moment> recordMoments(String name, History history, long seed) throws Exception {
    Random random = new Random(seed);
    Path directory = temp.resolve(name);
    List<Moment> moments = new ArrayList<>();
    for (int incarnation = 0; incarnation < 6; incarnation++) {
      try (RocksDbStore store = Opening.quietly(directory)) {
        moments.add(new Moment(Image.of(directory), history.size()));
        for (int commit = incarnation == 3 ? 0 : 12; commit > 0; commit--) {
          history.commit(store, random.nextInt(20) == 0 ? 40_000 : random.nextInt(200));
          if (commit % 4 == 1) {
            moments.add(new Moment(Image.of(directory), history.size()));
          }
        }
      }
    }
    return moments;
  }

  @ParameterizedTest
  @EnumSource
  void damageIsDetectedOrHarmless(Kind kind) throws Exception {
    Map<String, Integer> outcomes = new TreeMap<>();
    for (int trial = 0; trial < TRIALS; trial++) {
      Random random = new Random(SEED * 1_000_003 + trial);
      Damage damage = damage(kind, any(ours, random), random);
      Opening opening = Opening.of(damage.image().writeTo(temp.resolve("copy")));
      String outcome = judge(damage, opening);
      assertThat(outcome)
          .as("trial %d of seed %d: %s: %s", trial, SEED, damage.what(), opening.reports())
          .doesNotStartWith("wrong");
      outcomes.merge(outcome, 1, Integer::sum);
    }
    assertThat(outcomes.get("refused")).as("%s", outcomes).isGreaterThan(TRIALS / 10);
    assertThat(outcomes.get("opened with all")).as("%s", outcomes).isGreaterThan(TRIALS / 10);
  }

  private Damage damage(Kind kind, Moment moment, Random random) {
    Image image = moment.image();
    String file =
        any(image.files().keySet().stream().filter(f -> size(image, f) > 0).toList(), random);
    byte[] bytes = image.get(file);
    return switch (kind) {
      case FLIPPED -> {
        int bit = random.nextInt(8 * bytes.length);
        bytes[bit / 8] ^= (byte) (1 << bit % 8);
        yield new Damage("bit " + bit + " of " + file, moment, image.with(file, _ -> bytes));
      }
      case CUT -> {
        int length = random.nextInt(bytes.length);
        yield new Damage(
            "%s cut to %d of %d bytes".formatted(file, length, bytes.length),
            moment,
            image.with(file, _ -> Arrays.copyOf(bytes, length)));
      }
      case EXCHANGED -> {
        String other = any(List.copyOf(image.files().keySet()), random);
        yield new Damage(
            file + " exchanged with " + other,
            moment,
            image.with(file, _ -> image.get(other)).with(other, _ -> bytes));
      }
      case OF_ANOTHER_DIRECTORY -> replaced(file, moment, any(others, random), random);
      case OF_EARLIER_TIMES ->
          replaced(file, moment, any(ours.subList(0, ours.indexOf(moment) + 1), random), random);
    };
  }

  /**
   * Replaces {@code file} with a file of the same name or kind from another copy of a directory.
   */
  private static Damage replaced(String file, Moment moment, Moment from, Random random) {
    List<String> there = List.copyOf(from.image().files().keySet());
    List<String> alike = there.stream().filter(f -> kind(f).equals(kind(file))).toList();
    String source = there.contains(file) ? file : any(alike.isEmpty() ? there : alike, random);
    return new Damage(
        "%s is %s of a directory after %d commits".formatted(file, source, from.commits()),
        moment,
        moment.image().with(file, _ -> from.image().get(source)));
  }

  private static String kind(String file) {
    return file.replaceAll("\\d", "");
  }

  private static int size(Image image, String file) {
    return image.get(file).length;
  }

  private static <T> T any(List<T> list, Random random) {
    return list.get(random.nextInt(list.size()));
  }

  private String judge(Damage damage, Opening opening) {
    if (!opening.error().isEmpty()) {
      return NAMES_A_FILE.matcher(opening.error()).find()
          ? "refused"
          : "wrong: the message names no file: " + opening.error();
    }
    return history.after(damage.moment().commits()).equals(opening.contents())
        ? "opened with all"
        : "wrong: opened with something else";
  }
}
