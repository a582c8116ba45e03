package cutline.api.internal;

import com.google.protobuf.ByteString;
import cutline.api.Codec;
import cutline.api.GlobalSnapshot;
import cutline.api.Request;
import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.runtime.DueTime;
import cutline.runtime.ReservedMaps;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.node.CheckedCodec;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.LocalSnapshot;
import cutline.runtime.wire.ProcessPart;
import cutline.runtime.wire.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** The only implementation of {@link GlobalSnapshot}. */
public final class SnapshotContent<S, M> implements GlobalSnapshot<S, M> {

  private final TaggedId id;
  private final Codec<S, M> codec;
  private final SortedMap<String, S> states;
  private final SortedMap<Channel, List<M>> channels;

  private final SortedMap<String, EncodedMaps> entries;

  /**
   * Like {@link #entries}, but before any edit, so it has the keys that a message to a process may
   * refer to. An heir's include those that it has inherited.
   */
  private final SortedMap<String, EncodedMaps> expected;

  /** The journals of the processes that have one. They stay in the nodes, or in the file. */
  private final Map<String, EntrySource> journals;

  SnapshotContent(
      TaggedId id,
      Codec<S, M> codec,
      SortedMap<String, S> states,
      SortedMap<Channel, List<M>> channels,
      SortedMap<String, EncodedMaps> entries,
      Map<String, EntrySource> journals) {
    this(id, codec, states, channels, entries, entries, journals);
  }

  private SnapshotContent(
      TaggedId id,
      Codec<S, M> codec,
      SortedMap<String, S> states,
      SortedMap<Channel, List<M>> channels,
      SortedMap<String, EncodedMaps> entries,
      SortedMap<String, EncodedMaps> expected,
      Map<String, EntrySource> journals) {
    this.id = id;
    this.codec = codec;
    this.states = Collections.unmodifiableSortedMap(states);
    SortedMap<Channel, List<M>> copies = new TreeMap<>(channels);
    copies.replaceAll((channel, messages) -> List.copyOf(messages));
    this.channels = Collections.unmodifiableSortedMap(copies);
    this.entries = entries;
    this.expected = expected;
    this.journals = journals;
  }

  @Override
  public String id() {
    return id.toString();
  }

  @Override
  public SortedMap<String, S> states() {
    return states;
  }

  @Override
  public List<InFlight<M>> inFlight() {
    List<InFlight<M>> all = new ArrayList<>();
    channels.forEach((channel, messages) ->
        messages.forEach(each -> all.add(new InFlight<>(channel.from(), channel.to(), each))));
    return Collections.unmodifiableList(all);
  }

  @Override
  public List<Request<M>> unanswered() {
    return entries.entrySet().stream()
        .flatMap(each -> SavedRequests.unanswered(each.getKey(), each.getValue(), codec).stream())
        .toList();
  }

  @Override
  public <V> SortedMap<String, V> keyedState(String process, String name, Class<V> type) {
    DueTime.requireOtherMap(name);
    SortedMap<String, V> values = new TreeMap<>();
    for (Map.Entry<String, ByteString> entry : mapsOf(process).entries(name).entrySet()) {
      try {
        V value = codec.decodeValue(entry.getValue().toByteArray(), type);
        values.put(entry.getKey().substring(name.length() + 1), value);
      } catch (IOException e) {
        throw new IllegalArgumentException(
            "the entry '%s' of %s can't be read: %s"
                .formatted(Untrusted.line(entry.getKey()), process, e.getMessage()),
            e);
      }
    }
    return values;
  }

  @Override
  public SortedSet<String> keyedStateNames(String process) {
    SortedSet<String> names = new TreeSet<>(mapsOf(process).names());
    names.remove(DueTime.MAP);
    names.removeIf(ReservedMaps::isReserved);
    return names;
  }

  @Override
  public SortedMap<String, Instant> timers(String process) {
    SortedMap<String, Instant> timers = new TreeMap<>();
    mapsOf(process)
        .entries(DueTime.MAP)
        .forEach((key, due) ->
            timers.put(
                key.substring(DueTime.MAP.length() + 1),
                Instant.EPOCH.plusNanos(DueTime.decode(due.toByteArray()).nanos())));
    return timers;
  }

  private EncodedMaps mapsOf(String process) {
    EncodedMaps maps = entries.get(process);
    if (maps == null) {
      throw new IllegalArgumentException(process + " is not one of " + states.keySet());
    }
    return maps;
  }

  @Override
  public <V> GlobalSnapshot<S, M> withKeyedState(
      String process, String name, Class<V> type, Map<String, V> values) {
    DueTime.requireOtherMap(name);
    MessageCodec<S, M> checked = checkedCodec();
    var changed = withMap(process, name, values, value -> checked.encodeValue(value, type));
    changed.keyedState(process, name, type); // Fails even if the codec skips the round-trip check.
    return changed;
  }

  /** Returns a codec that refuses what a node would refuse to store. */
  private MessageCodec<S, M> checkedCodec() {
    return new CheckedCodec<>(Adapters.toRuntime(codec));
  }

  @Override
  public GlobalSnapshot<S, M> withTimers(String process, Map<String, Instant> timers) {
    return withMap(
        process, DueTime.MAP, timers, time -> new DueTime(Adapters.nanos(time)).encode());
  }

  private <V> GlobalSnapshot<S, M> withMap(
      String process, String name, Map<String, V> values, Function<V, byte[]> encoder) {
    SortedMap<String, ByteString> own = new TreeMap<>();
    values.forEach((key, value) -> {
      KeyedEntry entry = StoredProcess.entry(name, key, encoder.apply(value));
      own.put(entry.getKey(), entry.getValue());
    });
    SortedMap<String, EncodedMaps> all = new TreeMap<>(entries);
    all.putIfAbsent(process, new EncodedMaps(process, ByteString.EMPTY));
    all.computeIfPresent(process, (_, maps) -> maps.with(name, own));
    return new SnapshotContent<>(id, codec, states, channels, all, expected, journals);
  }

  @Override
  public GlobalSnapshot<S, M> without(String leaving, String heir, BinaryOperator<S> merge) {
    if (leaving.equals(heir)) {
      throw new IllegalArgumentException(leaving + " can't be its own heir");
    }
    if (!states.containsKey(leaving) || !states.containsKey(heir)) {
      throw new IllegalArgumentException(
          "%s and %s must both be in %s".formatted(leaving, heir, states.keySet()));
    }
    KeyClashes.requireNone(leaving, requestsOf(leaving), heir, requestsOf(heir));
    SortedMap<String, ByteString> inherited = mapsOf(heir).entries();
    for (Map.Entry<String, ByteString> entry : mapsOf(leaving).entries().entrySet()) {
      if (inherited.putIfAbsent(entry.getKey(), entry.getValue()) != null
          && !ReservedMaps.isReserved(entry.getKey())) {
        throw new IllegalArgumentException(
            "%s and %s both have the %s: first keep it at only one of them, with %s"
                .formatted(
                    leaving,
                    heir,
                    describe(entry.getKey()),
                    DueTime.isTimer(entry.getKey()) ? "withTimers" : "withKeyedState"));
      }
    }
    // The messages to the leaving process look for its keys at the heir.
    SortedMap<String, EncodedMaps> newExpected = new TreeMap<>(expected);
    newExpected.merge(
        heir,
        Objects.requireNonNull((awaitsMessages(leaving) ? expected : entries).get(leaving)),
        (own, handedOver) -> new EncodedMaps(heir, own.bytes().concat(handedOver.bytes())));
    newExpected.remove(leaving);
    SortedMap<String, EncodedMaps> newEntries = new TreeMap<>(entries);
    newEntries.put(heir, new EncodedMaps(heir, EncodedMaps.encode(inherited)));
    newEntries.remove(leaving);
    SortedMap<String, S> newStates = new TreeMap<>(states);
    S merged = merge.apply(newStates.get(heir), newStates.remove(leaving));
    newStates.put(heir, Objects.requireNonNull(merged, "the merged state can't be null"));
    Function<String, String> renamed = name -> name.equals(leaving) ? heir : name;
    SortedMap<Channel, List<M>> newChannels = new TreeMap<>();
    channels.forEach((old, messages) ->
        newChannels
            .computeIfAbsent(
                new Channel(renamed.apply(old.from()), renamed.apply(old.to())),
                _ -> new ArrayList<>())
            .addAll(messages));
    return new SnapshotContent<>(
        id, codec, newStates, newChannels, newEntries, newExpected, journalsWithout(leaving, heir));
  }

  private EntrySource requestsOf(String process) {
    return SavedRequests.all(mapsOf(process), journals.getOrDefault(process, EntrySource.EMPTY));
  }

  private Map<String, EntrySource> journalsWithout(String leaving, String heir) {
    Map<String, EntrySource> remaining = new TreeMap<>(journals);
    EntrySource inherited = remaining.remove(leaving);
    if (inherited != null) {
      remaining.merge(
          heir,
          inherited,
          (own, _) ->
              visitor -> {
                own.forEach(visitor);
                inherited.forEach(visitor);
              });
    }
    return remaining;
  }

  @Override
  public GlobalSnapshot<S, M> withoutRepliesBefore(Instant time) {
    return keeping(entry -> !SavedRequests.isReplyBefore(entry, time), journals);
  }

  @Override
  public GlobalSnapshot<S, M> withoutJournal() {
    return keeping(entry -> !SavedRequests.isInJournal(entry), Map.of());
  }

  private GlobalSnapshot<S, M> keeping(Predicate<KeyedEntry> keeps, Map<String, EntrySource> kept) {
    SortedMap<String, EncodedMaps> newEntries = new TreeMap<>(entries);
    newEntries.replaceAll((_, maps) -> SavedRequests.edit(maps, keeps, entry -> entry));
    Map<String, EntrySource> newJournals = new TreeMap<>(kept);
    newJournals.replaceAll((_, journal) -> SavedRequests.edit(journal, keeps, entry -> entry));
    return new SnapshotContent<>(id, codec, states, channels, newEntries, expected, newJournals);
  }

  private static String describe(String entry) {
    return DueTime.isTimer(entry)
        ? "timer '%s'".formatted(entry.substring(DueTime.MAP.length() + 1))
        : "entry '%s'".formatted(entry);
  }

  /** An unanswered request counts, because its answer or its reply is still to come. */
  private boolean awaitsMessages(String process) {
    return inFlight().stream().anyMatch(each -> each.to().equals(process))
        || mapsOf(process).names().stream().anyMatch(SavedRequests::isUnanswered);
  }

  /** A message goes to its old receiver, which would create a key again that has moved. */
  private void requireExpectedKeys(String process) {
    EncodedMaps before = expected.get(process);
    // Without an edit, the comparison is instant, while awaitsMessages would read every key.
    if (before == null
        || before.bytes().equals(mapsOf(process).bytes())
        || !awaitsMessages(process)) {
      return;
    }
    Set<String> keys = new HashSet<>();
    mapsOf(process).forEachKey(keys::add);
    before.forEachKey(key -> {
      if (!keys.contains(key) && !ReservedMaps.isReserved(key)) {
        throw new IllegalStateException(
            ("messages to %s are in flight, or it has unanswered requests, but it would lack the %s: stop your own work,"
                    + " repeat the snapshot until inFlight() and unanswered() are empty, and edit that one")
                .formatted(process, describe(key)));
      }
    });
  }

  @Override
  public <T, N> GlobalSnapshot<T, N> convert(
      Codec<T, N> newCodec, Function<S, T> newState, Function<M, N> newMessage) {
    SortedMap<String, T> newStates = new TreeMap<>();
    states.forEach((process, state) -> newStates.put(process, newState.apply(state)));
    SortedMap<Channel, List<N>> newChannels = new TreeMap<>();
    channels.forEach((channel, messages) ->
        newChannels.put(channel, messages.stream().map(newMessage).toList()));
    SortedMap<String, EncodedMaps> newEntries = new TreeMap<>(entries);
    newEntries.replaceAll(
        (_, maps) -> SavedRequests.edit(maps, _ -> true, converter(newCodec, newMessage)));
    Map<String, EntrySource> newJournals = new TreeMap<>(journals);
    newJournals.replaceAll((_, journal) ->
        visitor ->
            SavedRequests.edit(journal, _ -> true, converter(newCodec, newMessage))
                .forEach(visitor));
    return new SnapshotContent<>(
        id, newCodec, newStates, newChannels, newEntries, expected, newJournals);
  }

  /** The result is for one thread. */
  private <N> UnaryOperator<KeyedEntry> converter(Codec<?, N> newCodec, Function<M, N> newMessage) {
    MessageCodec<?, N> checked = new CheckedCodec<>(Adapters.toRuntime(newCodec));
    return entry -> SavedRequests.convert(entry, codec, newMessage.andThen(checked::encodeMessage));
  }

  @Override
  public void save(Path file) throws IOException {
    states.keySet().forEach(this::requireExpectedKeys);
    SnapshotFile.Builder content =
        SnapshotFile.newBuilder().setSnapshot(id.id().toString()).setTag(id.tag());
    entries.forEach((process, keyed) -> {
      ProcessPart.Builder part =
          content.addPartsBuilder().setProcess(process).setEntries(keyed.bytes());
      S state = states.get(process);
      if (state != null) {
        part.setLocal(encode(process, state));
      }
    });
    SnapshotFiles.write(file, content.build(), journals);
  }

  private LocalSnapshot encode(String process, S state) {
    MessageCodec<S, M> checked = checkedCodec();
    LocalSnapshot.Builder local =
        LocalSnapshot.newBuilder().setState(ByteString.copyFrom(checked.encodeState(state)));
    channels.forEach((channel, messages) -> {
      if (channel.to().equals(process)) {
        ChannelState.Builder saved = local.addChannelsBuilder().setFrom(channel.from());
        messages.forEach(
            each -> saved.addMessages(ByteString.copyFrom(checked.encodeMessage(each))));
      }
    });
    return local.build();
  }

  /** See {@link GlobalSnapshot#load}. */
  public static <S, M> GlobalSnapshot<S, M> load(Path file, Codec<S, M> codec) throws IOException {
    SnapshotContent<S, M> snapshot = decode(file, SnapshotFiles.read(file), codec);
    for (EntrySource journal : snapshot.journals.values()) {
      journal.forEach(_ -> {}); // Finds damage now, and not only when the file is needed.
    }
    return snapshot;
  }

  static <S, M> SnapshotContent<S, M> decode(Path file, SnapshotFile content, Codec<S, M> codec)
      throws IOException {
    SortedMap<String, S> states = new TreeMap<>();
    SortedMap<Channel, List<M>> channels = new TreeMap<>();
    SortedMap<String, EncodedMaps> entries = new TreeMap<>();
    Map<String, EntrySource> journals = new TreeMap<>();
    try {
      for (ProcessPart part : content.getPartsList()) {
        if (part.hasJournal()) {
          journals.put(part.getProcess(), JournalSections.read(file, part));
        }
        if (part.hasLocal()) {
          states.put(
              part.getProcess(), codec.decodeState(part.getLocal().getState().toByteArray()));
        }
        entries.put(part.getProcess(), new EncodedMaps(part.getProcess(), part.getEntries()));
        for (ChannelState channel : part.getLocal().getChannelsList()) {
          List<M> messages = new ArrayList<>();
          for (ByteString message : channel.getMessagesList()) {
            messages.add(codec.decodeMessage(message.toByteArray()));
          }
          channels.put(new Channel(channel.getFrom(), part.getProcess()), messages);
        }
      }
      TaggedId id = new TaggedId(content.getTag(), SnapshotId.parse(content.getSnapshot()));
      return new SnapshotContent<>(id, codec, states, channels, entries, journals);
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(
          ("%s can't be read with this codec (%s): load it with the codec that saved it, and use"
                  + " GlobalSnapshot.convert")
              .formatted(file, e.getMessage()),
          e);
    }
  }

  @Override
  public String toString() {
    return "snapshot %s: %s, in flight: %s".formatted(id, states, channels);
  }
}
