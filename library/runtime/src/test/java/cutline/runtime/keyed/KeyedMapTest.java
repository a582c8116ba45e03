package cutline.runtime.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.testing.SortedMapTestSuiteBuilder;
import com.google.common.collect.testing.TestStringSortedMapGenerator;
import com.google.common.collect.testing.features.CollectionFeature;
import com.google.common.collect.testing.features.CollectionSize;
import com.google.common.collect.testing.features.MapFeature;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.CallGuard;
import cutline.runtime.store.Store;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import junit.framework.TestResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyedMapTest {

  private static final class Texts implements MessageCodec<String, String> {
    @Override
    public byte[] encodeMessage(String message) {
      return message.getBytes(UTF_8);
    }

    @Override
    public String decodeMessage(byte[] bytes) {
      return new String(bytes, UTF_8);
    }

    @Override
    public byte[] encodeState(String state) {
      return encodeMessage(state);
    }

    @Override
    public String decodeState(byte[] bytes) {
      return decodeMessage(bytes);
    }

    @Override
    public <V> byte[] encodeValue(V value, Class<V> type) {
      return encodeMessage(String.valueOf(value));
    }

    @Override
    public <V> V decodeValue(byte[] bytes, Class<V> type) {
      return type.cast(decodeMessage(bytes));
    }
  }

  /** Returns maps in a call. Those whose names sort right around "book" have an entry. */
  private static KeyedMaps maps() {
    try {
      BufferedStore store = new BufferedStore(new MemoryStore());
      CallGuard guard = new CallGuard();
      guard.admit(Thread.currentThread());
      KeyedState state = new KeyedState(store, new Cuts(store, 16, _ -> {}), 1);
      KeyedMaps maps = new KeyedMaps(state, new Texts(), guard);
      List.of("boo", "book!").forEach(name -> maps.map(name, String.class).put("", "neighbor"));
      return maps;
    } catch (Store.StoreException e) {
      throw new AssertionError(e);
    }
  }

  @Tag("large")
  @Tag("long")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMapAndItsRangesPassGuavasSuite(boolean isFromEarlierCall) {
    var generator =
        new TestStringSortedMapGenerator() {
          @Override
          protected SortedMap<String, String> create(Map.Entry<String, String>[] entries) {
            KeyedMaps maps = maps();
            SortedMap<String, String> map = maps.map("book", String.class);
            map.put("gone", "removed in this call");
            maps.apply();
            for (Map.Entry<String, String> entry : entries) {
              map.put(entry.getKey(), entry.getValue());
            }
            if (isFromEarlierCall) {
              maps.apply();
            }
            map.remove("gone");
            return map;
          }
        };
    TestResult result = new TestResult();
    SortedMapTestSuiteBuilder.using(generator)
        .named("keyed state")
        .withFeatures(
            MapFeature.GENERAL_PURPOSE,
            CollectionFeature.SUPPORTS_ITERATOR_REMOVE,
            CollectionFeature.KNOWN_ORDER,
            CollectionSize.ANY)
        .createTestSuite()
        .run(result);

    assertThat(result.runCount()).isGreaterThan(1_000);
    assertThat(Collections.list(result.failures())).isEmpty();
    assertThat(Collections.list(result.errors())).isEmpty();
  }

  @Test
  void rangesShowTheChangesOfTheirCallButNotThoseOfAFailedOne() {
    Random random = new Random(1);
    KeyedMaps maps = maps();
    SortedMap<String, String> map = maps.map("book", String.class);
    SortedMap<String, String> kept = new TreeMap<>();
    for (int call = 0; call < 500; call++) {
      SortedMap<String, String> expected = new TreeMap<>(kept);
      for (int i = 0; i < 5; i++) {
        String key = "" + random.nextInt(30);
        switch (random.nextInt(6)) {
          case 0 -> assertThat(map.remove(key)).isEqualTo(expected.remove(key));
          case 1 ->
              assertThat(map.headMap(key).pollLastEntry())
                  .isEqualTo(expected.headMap(key).pollLastEntry());
          default -> assertThat(map.put(key, "" + i)).isEqualTo(expected.put(key, "" + i));
        }
        assertThat(map.tailMap(key)).containsExactlyEntriesOf(expected.tailMap(key));
        assertThat(map.reversed().keySet()).containsExactlyElementsOf(expected.reversed().keySet());
        SortedMap<String, String> range = map.subMap("15", "4").reversed();
        SortedMap<String, String> same = new TreeMap<>(expected.subMap("15", "4").reversed());
        assertThat(range.headMap(key)).containsExactlyEntriesOf(same.headMap(key));
        assertThat(range.tailMap(key)).containsExactlyEntriesOf(same.tailMap(key));
        assertThat(range.tailMap(key).lastEntry()).isEqualTo(same.tailMap(key).lastEntry());
      }
      if (random.nextBoolean()) {
        maps.apply();
        kept = expected;
      } else {
        maps.discard();
      }
      assertThat(map).containsExactlyEntriesOf(kept);
    }
  }
}
