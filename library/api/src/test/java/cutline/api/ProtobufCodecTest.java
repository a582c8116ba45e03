package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.Message;
import cutline.api.Parcels.Box;
import cutline.api.Parcels.Label;
import cutline.api.Parcels.NewParcel;
import cutline.api.Parcels.OldParcel;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(QuietLog.class)
class ProtobufCodecTest {

  private static final Codec<OldParcel, OldParcel> OLD =
      Codec.protobuf(OldParcel.class, OldParcel.class);
  private static final Codec<NewParcel, NewParcel> NEW =
      Codec.protobuf(NewParcel.class, NewParcel.class);
  private static final Codec<Parcel, Parcel> JSON = Codec.json(Parcel.class, Parcel.class);
  private static final String[] WAY_OUT = {"GlobalSnapshot.convert", "withKeyedState"};

  record Parcel(int crates) {
    OldParcel converted() {
      return parcel(crates);
    }
  }

  /** Keeps the last message as its state, and then reacts to it. */
  private static final class Depot<T> implements Application<T, T> {
    private final BiConsumer<T, Context<T>> reaction;
    private T last;

    Depot(T first) {
      this(first, (_, _) -> {});
    }

    Depot(T first, BiConsumer<T, Context<T>> reaction) {
      this.last = first;
      this.reaction = reaction;
    }

    @Override
    public void deliver(String from, T parcel, Context<T> context) {
      last = parcel;
      reaction.accept(parcel, context);
    }

    @Override
    public T capture() {
      return last;
    }

    @Override
    public void restore(T state) {
      last = state;
    }
  }

  @TempDir private Path data;
  private Nodes nodes;

  @BeforeEach
  void prepare() {
    nodes = new Nodes(data);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private static OldParcel parcel(int crates) {
    return OldParcel.newBuilder().setCrates(crates).build();
  }

  private static NewParcel parcel(int crates, String note) {
    return NewParcel.newBuilder().setCrates(crates).setNote(note).build();
  }

  private static OldParcel plusOne(OldParcel parcel) {
    return parcel.toBuilder().setCrates(parcel.getCrates() + 1).build();
  }

  @Test
  void aNewFieldSurvivesAnOldNode() throws IOException {
    nodes
        .start("B", new Depot<>(parcel(0, "")), NEW)
        .run((_, context) ->
            context.keyedState("shelf", NewParcel.class).put("tea", parcel(1, "dry")))
        .join();
    var old =
        new Depot<OldParcel>(
            parcel(0),
            (parcel, context) -> {
              context.keyedState("shelf", OldParcel.class).replaceAll((_, each) -> plusOne(each));
              context.send("A", plusOne(parcel));
            });
    nodes.start("B", old, OLD);
    var a = nodes.start("A", new Depot<>(parcel(0, "")), NEW);
    a.run((_, context) -> context.send("B", parcel(10, "fragile"))).join();

    a.snapshot(TIMEOUT).join(); // The answer arrives before B's marker.
    var snapshot = a.snapshot(TIMEOUT).join();
    assertThat(snapshot.states())
        .isEqualTo(Map.of("A", parcel(11, "fragile"), "B", parcel(10, "fragile")));
    assertThat(snapshot.keyedState("B", "shelf", NewParcel.class))
        .isEqualTo(Map.of("tea", parcel(2, "dry")));
  }

  @Test
  void aChangeOfCodecIsRefusedUntilTheSnapshotIsConverted() throws IOException {
    var a = nodes.start("A", new Depot<>(new Parcel(1)), JSON);
    a.run(
            (_, context) -> {
              context.keyedState("shelf", Parcel.class).put("tea", new Parcel(2));
              context.keyedState("counts", Long.class).put("tea", 3L);
              context.setTimer("not in a map", Instant.MAX);
            })
        .join();
    assertThatIOException()
        .isThrownBy(() -> nodes.start("A", new Depot<>(parcel(0)), OLD))
        .withMessageContainingAll(WAY_OUT);

    nodes.start("B", new Depot<>(new Parcel(0)), JSON);
    var before = nodes.start("A", new Depot<>(new Parcel(0)), JSON).snapshot(TIMEOUT).join();
    nodes.close();
    assertThat(before.keyedStateNames("A")).containsExactly("counts", "shelf");
    var converted = before.convert(OLD, Parcel::converted, Parcel::converted);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> converted.keyedState("A", "counts", Long.class))
        .withMessageContainingAll(WAY_OUT);
    Parcel tea = before.keyedState("A", "shelf", Parcel.class).firstEntry().getValue();
    Path file = data.resolve("converted");
    converted
        .withKeyedState("A", "shelf", OldParcel.class, Map.of("tea", tea.converted()))
        .withKeyedState("A", "counts", Long.class, before.keyedState("A", "counts", Long.class))
        .save(file);
    assertThatIOException()
        .isThrownBy(() -> GlobalSnapshot.load(file, JSON))
        .withMessageContainingAll(WAY_OUT);

    nodes = new Nodes(data.resolve("new"));
    var after = nodes.builder("A", new Depot<>(parcel(0)), OLD).startFrom(file);
    try (var node = after.start()) {
      node.run(
              (depot, context) -> {
                assertThat(depot.last).isEqualTo(parcel(1));
                assertThat(context.keyedState("shelf", OldParcel.class))
                    .containsEntry("tea", parcel(2));
                assertThat(context.keyedState("counts", Long.class)).containsEntry("tea", 3L);
              })
          .join();
    }
    assertThatIOException()
        .isThrownBy(() -> nodes.start("A", new Depot<>(new Parcel(0)), JSON))
        .withMessageContainingAll(WAY_OUT);
  }

  @Test
  void eachCodecRefusesTheOthersMessages() {
    assertThatIOException()
        .isThrownBy(() -> OLD.decodeMessage(JSON.encodeMessage(new Parcel(1))))
        .withMessageContainingAll(WAY_OUT);
    assertThatIOException()
        .isThrownBy(() -> JSON.decodeMessage(OLD.encodeMessage(parcel(1))))
        .withMessageContainingAll(WAY_OUT);
  }

  @Test
  @SuppressWarnings("NullAway") // That is the mistake.
  void aCallThatLeavesNoStateIsUndone() throws IOException {
    var a = nodes.start("A", new Depot<>(parcel(1)), OLD);
    assertThatThrownBy(a.run((depot, _) -> depot.last = null)::join)
        .hasMessageContaining("a state can't be null");
    assertThat(a.call((depot, _) -> depot.last).join()).isEqualTo(parcel(1));
  }

  @Test
  void numbersAndStringsComeBack() throws IOException {
    for (Object value :
        List.of(
            "",
            "Zürich 🚂",
            true,
            false,
            (byte) -1,
            (short) 2,
            3,
            Long.MIN_VALUE,
            0.1f,
            -0.0,
            Double.NaN,
            BigInteger.TEN.pow(30),
            new BigDecimal("1.50"))) {
      assertThat(copy(value, value.getClass())).isEqualTo(value);
    }
  }

  private static <V> V copy(Object value, Class<V> type) throws IOException {
    return OLD.decodeValue(OLD.encodeValue(type.cast(value), type), type);
  }

  @Test
  void aValueOfAnotherKindIsRefused() {
    // Without its first byte, the text "88" would be a valid message.
    assertThatIOException().isThrownBy(() -> OLD.decodeState(OLD.encodeValue(88, Integer.class)));
    assertThatIOException()
        .isThrownBy(() -> OLD.decodeValue(OLD.encodeState(parcel(1)), String.class));
    assertThatIOException()
        .isThrownBy(() -> OLD.decodeValue(OLD.encodeValue(1.5, Double.class), Long.class));
    assertThatIOException()
        .isThrownBy(() -> OLD.decodeValue(OLD.encodeValue(1, Integer.class), Boolean.class));
  }

  @Test
  void aMistakeIsNamedAtItsFirstUse() throws IOException {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.protobuf(OldParcel.class, Message.class))
        .withMessageContaining("can't store Message");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Codec.protobuf(OldParcel.class, FileOptions.class))
        .withMessageContaining("allows extensions");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> copy("\ud800", String.class))
        .withMessageContaining("Unicode");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> copy(BigInteger.TEN.pow(1_000), BigInteger.class))
        .withMessageContaining("1000 digits");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> copy(Label.newBuilder().buildPartial(), Label.class))
        .withMessageContaining("lacks address");
    var put =
        nodes
            .start("A", new Depot<>(parcel(0)), OLD)
            .run((_, context) -> context.keyedState("shelf", Parcel.class).put("", new Parcel(1)));
    assertThatThrownBy(put::join).hasMessageContainingAll("can't store Parcel", "protoc");
  }

  private static Box nested(int levels) {
    return levels == 0
        ? Box.getDefaultInstance()
        : Box.newBuilder().setInner(nested(levels - 1)).build();
  }

  @Test
  void nestingIsLimitedInBothDirections() throws IOException {
    var boxCodec = Codec.protobuf(Box.class, Box.class);
    assertThat(boxCodec.decodeMessage(boxCodec.encodeMessage(nested(100)))).isEqualTo(nested(100));
    assertThatIllegalArgumentException().isThrownBy(() -> boxCodec.encodeMessage(nested(101)));
    assertThatIOException()
        .isThrownBy(() -> boxCodec.decodeMessage(boxCodec.encodeState(nested(101))));
    assertThat(copy(nested(200), Box.class))
        .as("with room to wrap any message")
        .isEqualTo(nested(200));
    Box endless = Box.getDefaultInstance();
    for (int level = 0; level < 100_000; level++) {
      endless = Box.newBuilder().setInner(endless).buildPartial();
    }
    for (Box tooDeep : List.of(nested(201), endless)) {
      assertThatIllegalArgumentException().isThrownBy(() -> copy(tooDeep, Box.class));
    }
    byte[] boxes = ByteString.copyFromUtf8("\1").concat(nested(201).toByteString()).toByteArray();
    byte[] unknownGroups = new byte[60_000];
    Arrays.fill(unknownGroups, 1, unknownGroups.length, (byte) 0x13);
    unknownGroups[0] = 1;
    for (byte[] hostile : List.of(boxes, unknownGroups)) {
      assertThatIOException()
          .isThrownBy(() -> OLD.decodeValue(hostile, Box.class))
          .withMessageContaining("nesting");
    }
  }

  @Test
  void aCallThatLeavesOutARequiredFieldOfTheStateIsUndone() throws IOException {
    Label label = Label.newBuilder().setAddress("Basel").build();
    var a = nodes.start("A", new Depot<>(label), Codec.protobuf(Label.class, Label.class));
    assertThatThrownBy(a.run((depot, _) -> depot.last = Label.getDefaultInstance())::join)
        .hasMessageContaining("lacks address");
    assertThat(a.call((depot, _) -> depot.last).join()).isEqualTo(label);
  }

  @Test
  void aCallThatNestsTheStateTooDeeplyIsUndone() throws IOException {
    var a = nodes.start("A", new Depot<>(nested(1)), Codec.protobuf(Box.class, Box.class));
    assertThatThrownBy(a.run((depot, _) -> depot.last = nested(201))::join)
        .hasMessageContaining("nesting");
    assertThat(a.call((depot, _) -> depot.last).join()).isEqualTo(nested(1));
    assertThat(OLD.skipsRoundTripCheck()).isTrue();
  }
}
