package cutline.runtime.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.Initiation;
import cutline.core.SnapshotId;
import cutline.runtime.EngineApplication;
import cutline.runtime.NodeConfig;
import cutline.runtime.Sender;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedPiece;
import java.time.Duration;
import java.util.AbstractMap.SimpleEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyedStateTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final FragileStore store = new FragileStore();
  private final Texts codec = new Texts();
  private final List<String> failures = new ArrayList<>();
  private Engine<String, String> engine = start();
  private int requests;

  /** An application that ignores messages, and a codec that counts its work. */
  static class Texts implements EngineApplication<String, String>, MessageCodec<String, String> {
    int encodings;
    int decodings;
    boolean skipsRoundTripCheck;
    boolean recognizesItsBytes;
    UnaryOperator<String> onRead = text -> text;
    String state = "state";

    @Override
    public boolean skipsRoundTripCheck() {
      return skipsRoundTripCheck;
    }

    @Override
    public <V> boolean isEncodedAs(V value, Class<V> type, byte[] bytes) {
      return recognizesItsBytes && Arrays.equals(encodeValue(value, type), bytes);
    }

    @Override
    public void deliver(String from, String message, Sender<String> sender) {}

    @Override
    public String capture() {
      return state;
    }

    @Override
    public void restore(String earlier) {
      state = earlier;
    }

    @Override
    public byte[] encodeMessage(String message) {
      encodings++;
      return message.getBytes(UTF_8);
    }

    @Override
    public String decodeMessage(byte[] bytes) {
      decodings++;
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
    public <V> V decodeValue(byte[] bytes, Class<V> type) throws MalformedException {
      String text = onRead.apply(decodeMessage(bytes));
      if (text.equals("unreadable")) {
        throw new MalformedException(text);
      }
      return type.cast(type == String.class ? text : new Note(text));
    }
  }

  /** A text that can be modified. */
  private record Note(List<Character> letters) {
    Note(String text) {
      this(new ArrayList<>());
      append(text);
    }

    Note append(String more) {
      more.chars().forEach(letter -> letters.add((char) letter));
      return this;
    }

    @Override
    public String toString() {
      return letters.stream().map(String::valueOf).collect(Collectors.joining());
    }
  }

  private Engine<String, String> start() {
    NodeConfig config = NodeConfig.of("book", "A", World.complete("A"), () -> 1);
    NodeListener<String, String> listener =
        new NodeListener<>() {
          @Override
          public void failed(String sentence, Exception failure) {
            failures.add(sentence);
          }

          @Override
          public void warning(Warning warning) {
            failures.add(warning.sentence());
          }
        };
    try {
      return new Engine<>(config, codec, codec, store, (_, _) -> {}, listener, 0);
    } catch (Store.StoreException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private <T> T call(Function<NodeAccess<String, String>, T> action) {
    CompletableFuture<T> result = engine.call(Need.NOTHING, action);
    engine.step(0);
    assertThat(result).isDone();
    return result.join();
  }

  private void change(Consumer<Map<String, String>> action) {
    call(access -> {
      action.accept(access.keyedState("book", String.class));
      return true;
    });
  }

  private SortedMap<String, String> entries() {
    return call(access -> new TreeMap<>(access.keyedState("book", String.class)));
  }

  private SnapshotId snapshot() {
    return ((Initiation.Started) call(access -> access.initiate("" + ++requests, TIMEOUT))).id();
  }

  private void restore(SnapshotId id) {
    call(access -> {
      access.restore("" + ++requests, id, TIMEOUT);
      return id;
    });
  }

  /** Fetches the entries of a snapshot, and runs an action after each piece. */
  private SortedMap<String, String> fetch(SnapshotId id, Runnable meanwhile) throws Exception {
    CompletableFuture<SortedMap<String, KeyedPiece>> fetched = new CompletableFuture<>();
    engine.post(access -> access.fetchKeyedState(id, TIMEOUT, fetched));
    while (!fetched.isDone()) {
      meanwhile.run();
    }
    SortedMap<String, String> entries = new TreeMap<>();
    KeyedEntries.parseFrom(
            fetched.join().getOrDefault("A", KeyedPiece.getDefaultInstance()).getEntries())
        .getEntriesList()
        .forEach(each -> entries.put(each.getKey().substring(5), each.getValue().toStringUtf8()));
    return entries;
  }

  private static void edit(Map<String, String> map, long seed) {
    Random random = new Random(seed);
    for (int edits = random.nextInt(6); edits >= 0; edits--) {
      String key = "k".repeat(random.nextInt(30));
      switch (random.nextInt(12)) {
        case 0 -> map.keySet().removeIf(each -> each.length() % 7 == 0);
        case 1 -> map.replaceAll((_, value) -> value + map.size());
        case 2, 3 -> map.remove(key);
        case 4 -> map.keySet().stream().findFirst().ifPresent(map::remove);
        // The values are so large that a snapshot needs several pieces.
        default -> map.put(key, random.nextInt() + " ".repeat(6_000));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true", "3, true"})
  void behavesLikeAMapThroughFailuresCrashesAndRestores(long seed, boolean skipsRoundTripCheck)
      throws Exception {
    codec.skipsRoundTripCheck = skipsRoundTripCheck;
    Random random = new Random(seed);
    SortedMap<String, String> model = new TreeMap<>();
    Map<SnapshotId, SortedMap<String, String>> cuts = new LinkedHashMap<>();
    Runnable edit =
        () -> {
          long edits = random.nextLong();
          change(map -> edit(map, edits));
          edit(model, edits);
        };
    cuts.put(snapshot(), new TreeMap<>());
    for (int turn = 0; turn < 300; turn++) {
      List<SnapshotId> restorable =
          call(access -> access.restorable().stream().map(TaggedId::id).toList());
      SnapshotId any = restorable.get(random.nextInt(restorable.size()));
      switch (random.nextInt(10)) {
        case 0 -> engine = start();
        case 1, 2 -> cuts.put(snapshot(), new TreeMap<>(model));
        case 3 -> assertThat(fetch(any, edit)).isEqualTo(cuts.get(any));
        case 4 -> {
          restore(any);
          model.clear();
          model.putAll(cuts.getOrDefault(any, model));
        }
        case 5 -> {
          assertThatThrownBy(() ->
                  change(map -> {
                    edit(map, random.nextLong());
                    throw new IllegalStateException("planned");
                  }))
              .hasRootCauseMessage("planned");
        }
        default -> edit.run();
      }
      assertThat(entries()).isEqualTo(model);
    }
    assertThat(store.count("cut ")).isEqualTo(16);
    assertThat(store.count("old 0000000000000000001")).isZero();
  }

  @Test
  void aValueThatIsModifiedAfterGetOrPutIsSaved() {
    call(access -> {
      Note value = new Note("put");
      access.keyedState("book", Note.class).put("a", value);
      return value.append(", modified");
    });
    call(access -> access.keyedState("book", Note.class).values().iterator().next().append("!"));
    engine = start();
    assertThat(entries()).containsEntry("a", "put, modified!");
  }

  @Test
  void readingEncodesAndWritesNothing() {
    change(map -> map.put("a", "1"));
    int commits = store.commits();
    codec.encodings = 0;
    assertThat(entries()).hasSize(1);
    assertThat(codec.encodings).isZero();
    assertThat(store.commits()).isEqualTo(commits);
  }

  @Test
  void mapsAreSeparateAndUsableOnlyDuringACall() {
    change(map -> map.put("", "1"));
    Map<String, String> kept = call(access -> access.keyedState("book2", String.class));
    List<Supplier<?>> uses =
        List.of(
            () -> kept.put("a", "1"),
            () -> kept.get("a"),
            kept::size,
            () -> kept.containsKey("a"),
            kept::toString);
    uses.forEach(use -> assertThatThrownBy(use::get).hasMessageContaining("only during the call"));
    assertThatThrownBy(() -> call(access -> access.keyedState("book", long.class)))
        .hasMessageContaining("use a class such as Long");
    call(_ -> kept.merge("a", "2", String::concat));
    assertThat(entries()).containsOnlyKeys("");
  }

  @Test
  void anEntryThatCannotBeStoredFailsTheWholeCall() {
    for (String[] entry :
        new String[][] {
          {"\ud800", ""}, {"k".repeat(513), ""}, {"z", " ".repeat(60_000)}, {"z", "\ud800"}
        }) {
      assertThatThrownBy(() -> change(map -> map.putAll(Map.of("a", "1", entry[0], entry[1]))))
          .hasCauseInstanceOf(IllegalArgumentException.class);
    }
    assertThat(entries()).isEmpty();
  }

  @Test
  void onlyTheLatestCutsCanBeRestoredOrFetched() {
    change(map -> map.put("a", "1"));
    List<SnapshotId> ids = new ArrayList<>();
    while (ids.size() < 17) {
      ids.add(snapshot());
    }
    List<SnapshotId> restorable =
        call(access -> access.restorable().stream().map(TaggedId::id).toList());
    assertThat(restorable).isEqualTo(ids.subList(1, 17));
    assertThat(failures).isEmpty();
    assertThatThrownBy(() -> fetch(ids.getFirst(), () -> engine.step(0)))
        .hasRootCauseMessage(
            "A can't send its keyed state: too many later snapshots have been taken");
  }

  @Test
  @Tag("large")
  void keysThatComeAndGoPushOutTheOldestCuts() {
    change(map -> map.put("a", "1"));
    List<SnapshotId> ids = Stream.generate(this::snapshot).limit(16).toList();
    change(map -> IntStream.range(0, 100_002).forEach(key -> map.put("job " + key, "")));
    change(map -> map.keySet().removeIf(key -> key.startsWith("job")));
    engine = start();
    List<SnapshotId> restorable =
        call(access -> access.restorable().stream().map(TaggedId::id).toList());
    assertThat(restorable).isEqualTo(ids.subList(1, 16));
    assertThat(failures).singleElement().asString().contains("no longer restore snapshot A.1.1,");
    change(map -> map.put("job 1", ""));
    restore(ids.getLast());
    assertThat(entries()).containsOnlyKeys("a");
  }

  @Test
  void failedCallsAreUndoneEvenWithoutTheRoundTripCheck() {
    codec.skipsRoundTripCheck = true;
    engine = start();
    codec.decodings = 0;
    change(map -> {
      codec.state = "kept";
      map.put("a", "1");
    });
    snapshot();
    assertThatThrownBy(() ->
            change(_ -> {
              codec.state = "undone";
              throw new IllegalStateException("planned");
            }))
        .hasRootCauseMessage("planned");

    assertThat(codec.state).isEqualTo("kept");
    assertThat(codec.decodings).as("only the report is decoded").isOne();
  }

  @Test
  void aChangeOfAnImmutableStateIsSaved() {
    change(_ -> codec.state = "changed");
    codec.state = "lost in a crash";
    engine = start();
    assertThat(codec.state).isEqualTo("changed");
  }

  @Test
  void aCallSeesItsOwnChanges() {
    change(map -> map.putAll(Map.of("b", "1", "c", "2", "d", "3")));
    call(access -> access.keyedState("book2", String.class).merge("a", "4", String::concat));
    change(map -> {
      assertThat(map.remove("b")).isEqualTo("1");
      assertThat(map.remove("b")).isNull();
      assertThat(map.put("c", "5")).isEqualTo("2");
      assertThat(List.of("a", "b", "c", "d", 1))
          .map(map::containsKey)
          .containsExactly(false, false, true, true, false);
      assertThat(List.of("a", "b", "c", "d", 1))
          .map(map::get)
          .containsExactly(null, null, "5", "3", null);
      assertThat(map.keySet()).containsExactly("c", "d");
      map.put("b", "6");
      assertThat(map.keySet()).containsExactly("b", "c", "d");
      assertThat(map.entrySet()).hasSize(3);
    });
  }

  @Test
  void iteratorsKeepTheirContract() {
    change(map -> {
      map.put("a", "1");
      Iterator<Map.Entry<String, String>> entries = map.entrySet().iterator();
      assertThatThrownBy(entries::remove).isInstanceOf(IllegalStateException.class);
      assertThat(entries.next().setValue("2")).isEqualTo("1");
      assertThatThrownBy(entries::next).isInstanceOf(NoSuchElementException.class);
    });
  }

  @Test
  void viewsFindAndRemoveEntries() {
    change(map -> map.putAll(Map.of("a", "1", "b", "2")));
    change(map -> {
      List<Object> wanted =
          List.of(Map.entry("a", "1"), Map.entry("a", "2"), new SimpleEntry<>("c", null), "a");
      assertThat(wanted).map(map.entrySet()::contains).containsExactly(true, false, false, false);
      assertThat(wanted).map(map.keySet()::contains).containsExactly(false, false, false, true);
      map.clear();
    });
    assertThat(entries()).isEmpty();
  }

  @Test
  void aScanDecodesEachValueOnceAndChecksOnlyThoseThatChange() {
    change(map -> map.putAll(Map.of("a", "1", "b", "2", "c", "3")));
    codec.recognizesItsBytes = true;
    codec.decodings = 0;
    call(access -> List.copyOf(access.keyedState("book", Note.class).values()).get(1).append("0"));
    assertThat(codec.decodings).as("the change is read back, and compared").isEqualTo(3 + 2);
    assertThat(entries()).isEqualTo(Map.of("a", "1", "b", "20", "c", "3"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readingAMutableValueKeepsWhatItsTypeCannotHold(boolean skipsRoundTripCheck) {
    codec.skipsRoundTripCheck = skipsRoundTripCheck;
    engine = start();
    change(map -> map.put("a", "known, and unknown"));
    codec.onRead = text -> text.replace(", and unknown", "");
    call(access -> access.keyedState("book", Note.class).values().iterator().next());
    codec.onRead = text -> text;
    assertThat(entries()).containsEntry("a", "known, and unknown");
  }

  /** A scan would fail at the unreadable entry. */
  @Test
  void viewsRemoveEntriesWithoutAScan() {
    change(map -> map.putAll(Map.of("a", "old", "b", "2", "c", "3", "d", "4")));
    codec.onRead = text -> text.replace("old", "unreadable");
    change(map -> {
      assertThat(map.entrySet().remove(Map.entry("d", "other"))).isFalse();
      assertThat(map.entrySet().removeAll(Collections.nCopies(9, Map.entry("c", "3")))).isTrue();
      assertThat(map.keySet().removeAll(List.of("b", "c"))).isTrue();
      assertThat(map.keySet().removeAll(List.of("b"))).isFalse();
      assertThat(map.keySet()).containsExactly("a", "d");
    });
  }

  @Test
  void aPutAfterAGetDoesNotDecodeTheValueAgain() {
    change(map -> map.put("a", "1"));
    change(map -> {
      codec.decodings = 0;
      assertThat(map.put("a", map.get("a") + "2")).isEqualTo("1");
      assertThat(codec.decodings).isOne();
    });
    assertThat(entries()).containsEntry("a", "12");
  }
}
