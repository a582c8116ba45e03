package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.api.JsonReadingTest.Capped;
import cutline.api.JsonReadingTest.Labeled;
import cutline.api.JsonReadingTest.Order;
import cutline.api.internal.Adapters;
import cutline.api.internal.Shortcuts.Rewriting;
import cutline.runtime.node.CheckedCodec;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node reuses Jackson's parsers and generators, which must change nothing but the speed. */
class JsonStreamsTest {

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  sealed interface Shape {
    record Dot() implements Shape {}

    record Group(String name, List<Shape> parts) implements Shape {}
  }

  record Positive(int value) {
    Positive {
      if (value < 0) {
        throw new IllegalArgumentException("negative");
      }
    }
  }

  private record Sample<T>(Class<T> type, Function<Random, T> generator) {}

  private static final byte[] DAMAGE = "{}[]\",: -.e019\\n\3é".getBytes(UTF_8);

  private final Codec<Long, Long> fresh = Codec.json(Long.class, Long.class);
  private final Codec<Long, Long> reusing = ((Rewriting<Long, Long>) fresh).forOneThread();

  /** Some of the texts are longer than a parser's buffer, or than the buffers that are reused. */
  private static String text(Random random) {
    int length = random.nextInt(30) > 0 ? 3 : random.nextBoolean() ? 2_000 : 20_000;
    return List.of("a", "é", "😀", "\"", "\ud800").get(random.nextInt(5)).repeat(length)
        + "x".repeat(random.nextInt(9));
  }

  private static List<Sample<?>> samples() {
    List<Sample<?>> all = new ArrayList<>();
    RelatedTypes.json().forEach(each -> all.add(sample(each)));
    all.add(new Sample<>(Long.class, Random::nextLong));
    all.add(new Sample<>(Double.class, r -> r.nextInt(9) == 0 ? Double.NaN : r.nextDouble()));
    all.add(new Sample<>(Boolean.class, Random::nextBoolean));
    all.add(new Sample<>(String.class, JsonStreamsTest::text));
    all.add(new Sample<>(int[].class, r -> r.ints(r.nextInt(3)).toArray()));
    all.add(new Sample<>(Capped.class, r -> new Capped(r.nextInt(100))));
    all.add(new Sample<>(Positive.class, r -> new Positive(r.nextInt(100))));
    all.add(new Sample<>(Labeled.class, r -> r.nextBoolean() ? Labeled.NEW : Labeled.HELD));
    all.add(
        new Sample<>(Order.class, r -> new Order(Labeled.NEW, Map.of(Labeled.HELD, r.nextInt()))));
    all.add(
        new Sample<>(
            RelatedTypes.OfTextKeys.class, r -> new RelatedTypes.OfTextKeys(Map.of(text(r), 1L))));
    all.add(new Sample<>(Shape.class, r -> new Shape.Group(text(r), List.of(new Shape.Dot()))));
    return all;
  }

  private static <T> Sample<T> sample(RelatedTypes.Version<T> version) {
    return new Sample<>(version.type(), version.generator());
  }

  @Test
  @Tag("repeated")
  void itWritesAcceptsAndRefusesWhatAFreshParserDoes() throws Exception {
    Random random = new Random(1);
    List<Sample<?>> samples = samples();
    int accepted = 0;
    int rounds = 3_000 * Integer.getInteger("cutline.repeat", 1);
    for (int round = 0; round < rounds; round++) {
      Sample<?> sample = samples.get(random.nextInt(samples.size()));
      byte[] bytes = damage(write(sample, random), random);
      Class<?> type =
          (random.nextInt(5) > 0 ? sample : samples.get(random.nextInt(samples.size()))).type();

      Object expected = outcome(() -> fresh.decodeValue(bytes, type));

      assertThat(outcome(() -> reusing.decodeValue(bytes, type))).isEqualTo(expected);
      accepted += expected instanceof Failure ? 0 : 1;
    }
    assertThat(accepted).isBetween(rounds / 4, rounds * 3 / 4);
  }

  private <T> byte[] write(Sample<T> sample, Random random) {
    T value = sample.generator().apply(random);
    Object written = outcome(() -> fresh.encodeValue(value, sample.type()));
    assertThat(outcome(() -> reusing.encodeValue(value, sample.type()))).isEqualTo(written);
    if (written instanceof byte[] own) {
      assertThat(outcome(() -> trusting(reusing).decodeValue(own, sample.type())))
          .isEqualTo(outcome(() -> trusting(fresh).decodeValue(own, sample.type())));
    }
    return written instanceof byte[] bytes ? bytes : DAMAGE.clone();
  }

  private static Codec<Long, Long> trusting(Codec<Long, Long> codec) {
    return ((Rewriting<Long, Long>) codec).forOwnBytes();
  }

  private static byte[] damage(byte[] bytes, Random random) {
    int kind = random.nextInt(6);
    byte[] damaged =
        Arrays.copyOf(
            bytes, kind == 0 ? random.nextInt(bytes.length) : bytes.length + (kind == 1 ? 2 : 0));
    for (int i = bytes.length; i < damaged.length; i++) {
      damaged[i] = DAMAGE[random.nextInt(DAMAGE.length)];
    }
    if (kind == 2 || kind == 3) {
      damaged[random.nextInt(damaged.length)] = DAMAGE[random.nextInt(DAMAGE.length)];
    }
    return damaged;
  }

  private record Failure(String text) {}

  private static Object outcome(Callable<?> work) {
    try {
      return work.call();
    } catch (Exception e) {
      return new Failure(e.toString());
    }
  }

  @Test
  void aCodecThatIsNoLongerUsedLetsGoOfItsClassLoader() throws Exception {
    WeakReference<ClassLoader> loader = useReloadedClass();

    await()
        .until(() -> {
          System.gc();
          return loader.get() == null;
        });
  }

  private static WeakReference<ClassLoader> useReloadedClass() throws Exception {
    byte[] code;
    try (InputStream in = Reloaded.class.getResourceAsStream("Reloaded.class")) {
      code = Objects.requireNonNull(in).readAllBytes();
    }
    var loader =
        new ClassLoader() {
          final Class<?> type = defineClass(null, code, 0, code.length);
        };
    use(loader.type);
    return new WeakReference<>(loader);
  }

  private static <T> void use(Class<T> type) throws Exception {
    Codec<T, T> codec = Codec.json(type, type);
    T value = codec.decodeState("{\"numbers\":[1]}".getBytes(UTF_8));
    assertThat(new CheckedCodec<>(Adapters.toRuntime(codec)).encodeState(value)).isNotEmpty();
  }
}
