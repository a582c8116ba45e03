package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.ListValue;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.Value;
import cutline.api.Parcels.Box;
import cutline.api.Parcels.Crate;
import cutline.api.Parcels.Label;
import cutline.api.Parcels.NewParcel;
import cutline.api.Parcels.OldParcel;
import cutline.api.Versions.AsMap;
import cutline.api.Versions.AsPair;
import cutline.api.Versions.AsPairs;
import cutline.api.Versions.AsString;
import cutline.api.Versions.AsTwoColors;
import cutline.api.Versions.Catalog;
import cutline.api.internal.Adapters;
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

  /** Returns A, which confirms nothing without B. */
  private <T> Node<T, T, Depot<T>> startBoth(T state, Codec<T, T> codec) throws IOException {
    nodes.start("B", new Depot<>(state), codec);
    return nodes.start("A", new Depot<>(state), codec);
  }

  @Test
  void aNewFieldWaitsUntilTheNodeHasDeclaredIt() throws IOException {
    var b = nodes.start("B", new Depot<>(parcel(0)), OLD);
    var a = nodes.start("A", new Depot<>(parcel(0, "")), NEW);
    NewParcel first = NewParcel.newBuilder().setCrates(1).build();
    a.run((_, context) -> context.send("B", first)).join();
    a.run((_, context) -> context.send("B", parcel(2, "fragile"))).join();
    assertThat(a.snapshot(TIMEOUT).join().states()).containsEntry("B", first);
    assertThat(b.blockedChannels().join().getFirst().reason()).contains("OldParcel has no field 2");

    nodes.start("B", new Depot<>(parcel(0, "")), NEW);
    assertThat(a.snapshot(TIMEOUT).join().states()).containsEntry("B", parcel(2, "fragile"));
    assertThatIOException()
        .isThrownBy(() -> nodes.start("B", new Depot<>(parcel(0)), OLD))
        .withMessageContainingAll("no field 2", "start the version that wrote it");
  }

  /** Returns catalogs that wouldn't be read back, each with the field that is to blame. */
  private static Map<String, Catalog> invalid(Catalog valid) {
    String cut = "tea🍵".substring(0, 4);
    var unknown = UnknownFieldSet.newBuilder().mergeVarintField(99, 1).build();
    return Map.of(
        "Catalog.title", valid.toBuilder().setTitle(cut).build(),
        "Catalog.tags", valid.toBuilder().setTags(0, cut).build(),
        "PricesEntry.key", valid.toBuilder().putPrices(cut, "").build(),
        "PricesEntry.value", valid.toBuilder().putPrices("tea", cut).build(),
        "AsString.value", valid.toBuilder().setPicture(AsString.newBuilder().setValue(cut)).build(),
        "number 7", valid.toBuilder().setColor(AsTwoColors.newBuilder().setValueValue(7)).build(),
        "no field 99", valid.toBuilder().setUnknownFields(unknown).build());
  }

  @Test
  void aValueThatWouldNotBeReadBackUndoesOnlyItsOwnCall() throws IOException {
    Catalog section =
        Catalog.newBuilder().setTitle("? 🍵 \ufffd").addTags("hot").putPrices("tea", "3").build();
    Catalog valid = Catalog.newBuilder().addSections(section).build();
    var codec = Codec.protobuf(Catalog.class, Catalog.class);
    var a = startBoth(valid, codec);
    invalid(section)
        .forEach((field, wrong) -> {
          Catalog nested = valid.toBuilder().setSections(0, wrong).build();
          var calls =
              List.of(
                  a.run((depot, _) -> depot.last = nested),
                  a.run((_, context) -> context.send("B", nested)),
                  a.run((_, context) -> context.keyedState("m", Catalog.class).put("k", nested)));
          a.run((depot, _) -> depot.last = depot.last.toBuilder().addTags(field).build()).join();
          calls.forEach(call -> assertThatThrownBy(call::join).hasMessageContaining(field));
        });
    Catalog kept = nodes.start("A", new Depot<>(valid), codec).call((d, _) -> d.last).join();
    assertThat(kept.getSectionsList()).containsExactly(section);
    assertThat(kept.getTagsList()).hasSameElementsAs(invalid(section).keySet());
  }

  @Test
  void aProto2StringMustNotHideOtherBytes() {
    ByteString latin1 = ByteString.copyFrom(new byte[] {(byte) 0xE9});
    Label label = Label.newBuilder().setAddressBytes(latin1).build();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> copy(label, Label.class))
        .withMessageContaining("Label.address isn't valid Unicode");
    byte[] bytes = OLD.encodeValue(BytesValue.of(latin1), BytesValue.class);
    assertThatIOException().isThrownBy(() -> OLD.decodeValue(bytes, Label.class));
  }

  @Test
  void otherKindsOfFieldsComeBack() throws IOException {
    ByteString seal = ByteString.copyFromUtf8("wax");
    Crate crate =
        Crate.newBuilder().setWidth(-1).setSeal(seal).setOffset(Integer.MIN_VALUE).build();
    assertThat(copy(crate, Crate.class)).isEqualTo(crate);
  }

  /** The type is built here, because the code that protoc generates for a group has warnings. */
  @Test
  void aGroupIsCheckedLikeAMessage() throws Exception {
    String schema =
        """
        message_type { name: "G" field { name: "g" number: 1 type: TYPE_GROUP type_name: "G" } }
        """;
    var file = TextFormat.parse(schema, FileDescriptorProto.class);
    var type = FileDescriptor.buildFrom(file, new FileDescriptor[0]).findMessageTypeByName("G");
    byte[] twoLevels = {0x0b, 0x0b, 0x0c, 0x0c};
    ProtobufBytes.requireUnderstood(CodedInputStream.newInstance(twoLevels), type);
    var withUnknownField = CodedInputStream.newInstance(new byte[] {0x0b, 0x10, 1, 0x0c});
    assertThatIOException()
        .isThrownBy(() -> ProtobufBytes.requireUnderstood(withUnknownField, type))
        .withMessage("G has no field 2");
  }

  @Test
  void aListThatHasAKeyTwiceIsNoMap() {
    AsPair pair = AsPair.newBuilder().setValue(1).build();
    byte[] bytes =
        OLD.encodeValue(AsPairs.newBuilder().addValue(pair).addValue(pair).build(), AsPairs.class);
    assertThatIOException()
        .isThrownBy(() -> OLD.decodeValue(bytes, AsMap.class))
        .withMessageContaining("AsMap.value has a key twice");
  }

  /** The parser counts a map's entry as a level, so the check before writing must, too. */
  @Test
  void theDeepestMapThatCanBeWrittenCanBeRead() throws IOException {
    var codec = Codec.protobuf(Value.class, Value.class);
    Value value = Value.newBuilder().setListValue(ListValue.getDefaultInstance()).build();
    for (int levels = 1; levels < 100; levels += 3) {
      value = Value.newBuilder().setStructValue(Struct.newBuilder().putFields("k", value)).build();
    }
    assertThat(codec.decodeMessage(codec.encodeMessage(value))).isEqualTo(value);
    Value deeper = Value.newBuilder().setListValue(ListValue.newBuilder().addValues(value)).build();
    assertThatIllegalArgumentException().isThrownBy(() -> codec.encodeMessage(deeper));
  }

  @Test
  void aChangeOfCodecIsRefusedUntilTheSnapshotIsConverted() throws IOException {
    var a = startBoth(new Parcel(1), JSON);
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
    try (var node = after.start();
        var _ = nodes.builder("B", new Depot<>(parcel(0)), OLD).startFrom(file).start()) {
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
    var a = startBoth(parcel(1), OLD);
    assertThatThrownBy(a.run((depot, _) -> depot.last = null)::join)
        .hasMessageContaining("a state can't be null");
    assertThat(a.call((depot, _) -> depot.last).join()).isEqualTo(parcel(1));
  }

  @Test
  void anIntegerThatOnlyPrintsLikeADoubleIsRefused() throws IOException {
    byte[] nanos = OLD.encodeValue(1_700_000_000_123_000_000L, Long.class);
    assertThatIOException().isThrownBy(() -> OLD.decodeValue(nanos, Double.class));
    assertThat(OLD.decodeValue(OLD.encodeValue(1L << 50, Long.class), Double.class))
        .isEqualTo(0x1p50);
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
        startBoth(parcel(0), OLD)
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
    var a = startBoth(label, Codec.protobuf(Label.class, Label.class));
    assertThatThrownBy(a.run((depot, _) -> depot.last = Label.getDefaultInstance())::join)
        .hasMessageContaining("lacks address");
    assertThat(a.call((depot, _) -> depot.last).join()).isEqualTo(label);
  }

  @Test
  void aCallThatNestsTheStateTooDeeplyIsUndone() throws IOException {
    var a = startBoth(nested(1), Codec.protobuf(Box.class, Box.class));
    assertThatThrownBy(a.run((depot, _) -> depot.last = nested(201))::join)
        .hasMessageContaining("nesting");
    assertThat(a.call((depot, _) -> depot.last).join()).isEqualTo(nested(1));
  }

  /** A codec that delegates to this one lacks its check of the state, so it needs the node's. */
  @Test
  void onlyTheCodecItselfSkipsTheRoundTripCheck() {
    assertThat(Adapters.toRuntime(OLD).skipsRoundTripCheck()).isTrue();
    assertThat(OLD.skipsRoundTripCheck()).isFalse();
  }
}
