package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.api.RelatedTypes.Version;
import cutline.api.internal.Adapters;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.RequestSettings;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.node.Engine;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.ProcessPart;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Writes random values with one type, and lets a node read them with each related type. The node
 * must get the same content, or else fail and leave the value for the type that wrote it.
 */
@Tag("repeated")
@Tag("long")
class ChangedTypeTest {

  private static final int SEEDS = 6 * Integer.getInteger("cutline.repeat", 1);

  enum Role {
    STATE,
    MESSAGE,
    KEYED_VALUE
  }

  @ParameterizedTest
  @EnumSource
  void json(Role role) throws Exception {
    assertThat(alwaysReadable(RelatedTypes.json(), role))
        .contains(
            "OfInt as OfLong",
            "OfInt as OfDouble",
            "OfLong as OfDecimal",
            "OfLong as WithNote",
            "WithNote as Reordered",
            "OfSet as OfList",
            "OfNumberKeys as OfTextKeys")
        .doesNotContain("OfLong as OfDouble", "OfLong as OfInstant", "OfList as OfSet");
  }

  @ParameterizedTest
  @EnumSource
  void protobuf(Role role) throws Exception {
    assertThat(alwaysReadable(RelatedTypes.protobuf(), role))
        .contains(
            "AsInt32 as AsInt64",
            "AsOptional as AsInt64",
            "AsInt64 as AsPair",
            "AsInt64 as AsPacked",
            "AsUnpacked as AsPacked",
            "AsPacked as AsUnpacked",
            "AsTwoColors as AsThreeColors",
            "AsNested as AsNestedPair",
            "AsMap as AsPairs")
        .doesNotContain("AsInt64 as AsInt32", "AsPair as AsChoice", "AsNestedPair as AsNested");
  }

  @Test
  void plainValuesOfProtobuf() throws Exception {
    assertThat(alwaysReadable(RelatedTypes.plain(), Role.KEYED_VALUE))
        .contains("Integer as Long", "Integer as Double", "Double as BigDecimal")
        .doesNotContain("Long as Double", "Double as Float");
  }

  /** Checks every pair of types, and returns those for which every read has succeeded. */
  private static Set<String> alwaysReadable(List<Version<?>> versions, Role role) throws Exception {
    Set<String> readable = new TreeSet<>();
    for (Version<?> writer : versions) {
      for (Version<?> reader : versions) {
        if (!RelatedTypes.looksTheSame(writer.type(), reader.type())
            && check(writer, reader, role)) {
          readable.add(writer + " as " + reader);
        }
      }
      assertThat(readable).contains(writer + " as " + writer);
    }
    return readable;
  }

  private static <W> boolean check(Version<W> writer, Version<?> reader, Role role)
      throws Exception {
    boolean isAlwaysReadable = true;
    Random random = new Random(1);
    for (int round = 0; round < SEEDS; round++) {
      W value = writer.generator().apply(random);
      Store store = store(writer, value, role);
      Optional<?> read = read(reader, store, role);
      isAlwaysReadable &= read.isPresent();
      Object kept = read.isPresent() ? read.get() : read(writer, store, role).orElseThrow();
      assertThat(RelatedTypes.content(kept))
          .as("%s %s, read as %s", writer, value, reader)
          .isEqualTo(RelatedTypes.content(value));
    }
    return isAlwaysReadable;
  }

  private static <W> Store store(Version<W> writer, W value, Role role) throws Exception {
    byte[] bytes = writer.codec().encodeValue(value, writer.type());
    ProcessPart.Builder part = ProcessPart.newBuilder().setProcess("A");
    part.getLocalBuilder().setState(ByteString.copyFrom(writer.emptyState()));
    switch (role) {
      case STATE -> part.getLocalBuilder().setState(ByteString.copyFrom(bytes));
      case MESSAGE ->
          part.getLocalBuilder()
              .addChannelsBuilder()
              .setFrom("B")
              .addMessages(ByteString.copyFrom(bytes));
      case KEYED_VALUE ->
          part.setEntries(
              KeyedEntries.newBuilder()
                  .addEntries(StoredProcess.entry("map", "key", bytes))
                  .build()
                  .toByteString());
    }
    Store store = new MemoryStore();
    StoredProcess.create(store, "system", ChannelOrder.FIFO, part.build(), EntrySource.EMPTY);
    return store;
  }

  /** Starts a node that uses up the value if it can read it, and returns what it has read. */
  private static Optional<?> read(Version<?> reader, Store store, Role role) {
    Codec<?, ?> codec = role == Role.STATE ? reader.stateCodec() : reader.codec();
    return read(codec, reader.type(), store, role);
  }

  private static <S, M> Optional<?> read(Codec<S, M> codec, Class<?> type, Store store, Role role) {
    Recorder<S, M> recorder = new Recorder<>();
    Engine<S, M> engine;
    try {
      engine =
          new Engine<>(
              NodeConfig.of("system", "A", Topology.complete(List.of("A", "B"), ChannelOrder.FIFO))
                  .with(Probes.SKIPPED),
              Adapters.toRuntime(recorder, RequestSettings.defaults(), InstantSource.system()),
              Adapters.toRuntime(codec),
              store,
              (_, _) -> {},
              new NodeListener<>() {},
              0);
    } catch (Store.StoreException e) {
      assertThat(role).as(e.getMessage()).isEqualTo(Role.STATE);
      return Optional.empty();
    }
    var removed = engine.call(Need.NOTHING, access -> access.keyedState("map", type).remove("key"));
    engine.step(0);
    return switch (role) {
      case STATE -> Optional.of(recorder.capture());
      case MESSAGE -> recorder.messages.stream().findFirst();
      case KEYED_VALUE ->
          removed.isCompletedExceptionally() ? Optional.empty() : Optional.of(removed.resultNow());
    };
  }

  private static final class Recorder<S, M> implements Application<S, M> {
    private final List<M> messages = new ArrayList<>();
    private final List<S> states = new ArrayList<>();

    @Override
    public void deliver(String from, M message, Context<M> context) {
      messages.add(message);
    }

    @Override
    public S capture() {
      return states.getLast();
    }

    @Override
    public void restore(S state) {
      states.add(state);
    }
  }
}
