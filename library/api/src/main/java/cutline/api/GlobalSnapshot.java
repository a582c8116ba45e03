package cutline.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.runtime.DueTime;
import cutline.runtime.TaggedId;
import cutline.runtime.Untrusted;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.LocalSnapshot;
import cutline.runtime.wire.ProcessPart;
import cutline.runtime.wire.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Function;

/**
 * A consistent snapshot of a whole system: the state, keyed state and timers of every process, and
 * the messages in flight. A snapshot is immutable. To start a new system from it, {@link #save} it
 * and pass the file to {@link NodeBuilder#startFrom}.
 *
 * @param <S> the type of the application's state
 * @param <M> the type of the application's messages
 */
public final class GlobalSnapshot<S, M> {

  /** A message that had been sent, but not delivered yet, when the snapshot was taken. */
  public record InFlight<M>(String from, String to, M message) {}

  private static final BinaryOperator<ByteString> EARLIER_TIMER =
      BinaryOperator.minBy(
          Comparator.comparingLong(due -> DueTime.decode(due.toByteArray()).nanos()));

  private final TaggedId id;
  private final Codec<S, M> codec;
  private final SortedMap<String, S> states;
  private final SortedMap<Channel, List<M>> channels;

  /**
   * For each process, an encoded {@link KeyedEntries}. Decoded entries would be many small objects,
   * and the garbage collector would pause the process to copy them.
   */
  private final SortedMap<String, ByteString> entries;

  GlobalSnapshot(
      TaggedId id,
      Codec<S, M> codec,
      SortedMap<String, S> states,
      SortedMap<Channel, List<M>> channels,
      SortedMap<String, ByteString> entries) {
    this.id = id;
    this.codec = codec;
    this.states = Collections.unmodifiableSortedMap(states);
    SortedMap<Channel, List<M>> copies = new TreeMap<>(channels);
    copies.replaceAll((channel, messages) -> List.copyOf(messages));
    this.channels = Collections.unmodifiableSortedMap(copies);
    this.entries = entries;
  }

  /**
   * Returns the id that {@link Node#restore} needs, such as {@code 5f3a9c01-Basel.1.28}. Its first
   * part is random, so that it never names a snapshot of another system.
   */
  public String id() {
    return id.toString();
  }

  /** Returns the state of each process, by name. */
  public SortedMap<String, S> states() {
    return states;
  }

  /**
   * Returns the messages in flight, sorted by sender and receiver, and then in order of arrival.
   */
  public List<InFlight<M>> inFlight() {
    List<InFlight<M>> all = new ArrayList<>();
    channels.forEach((channel, messages) ->
        messages.forEach(each -> all.add(new InFlight<>(channel.from(), channel.to(), each))));
    return Collections.unmodifiableList(all);
  }

  /**
   * Returns a copy of one of a process's maps, which is empty if the process never used the name.
   *
   * @throws IllegalArgumentException if there is no such process, or a value isn't of this type
   */
  public <V> SortedMap<String, V> keyedState(String process, String name, Class<V> type) {
    SortedMap<String, V> values = new TreeMap<>();
    for (Map.Entry<String, ByteString> entry : entriesOf(process, prefix(name)).entrySet()) {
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

  /**
   * Returns a copy of the encoded values, by the name of their map, a space, and their key. It
   * skips entries without the prefix, so that a small map needs little memory.
   */
  private SortedMap<String, ByteString> entriesOf(String process, String prefix) {
    ByteString encoded = entries.get(process);
    if (encoded == null) {
      throw new IllegalArgumentException(process + " is not one of " + states.keySet());
    }
    try {
      SortedMap<String, ByteString> values = new TreeMap<>();
      CodedInputStream in = encoded.newCodedInput();
      while (in.readTag() != 0) { // KeyedEntries has only one field.
        KeyedEntry entry = KeyedEntry.parseFrom(in.readByteArray());
        if (entry.getKey().startsWith(prefix)) {
          values.put(entry.getKey(), entry.getValue());
        }
      }
      return values;
    } catch (IOException e) {
      throw new IllegalArgumentException("the keyed state of %s is invalid".formatted(process), e);
    }
  }

  private SortedMap<String, ByteString> entriesWith(String process, Map<String, ByteString> own) {
    KeyedEntries.Builder encoded = KeyedEntries.newBuilder();
    own.forEach((key, value) -> encoded.addEntriesBuilder().setKey(key).setValue(value));
    SortedMap<String, ByteString> all = new TreeMap<>(entries);
    all.put(process, encoded.build().toByteString());
    return all;
  }

  private static String prefix(String name) {
    DueTime.requireOtherMap(name);
    return name + " ";
  }

  /**
   * Returns a snapshot in which one of a process's maps is replaced with these values. If the
   * process isn't in this snapshot, it joins with this map and the application's initial state.
   *
   * @throws IllegalArgumentException if the name, a key or a value isn't allowed in keyed state
   */
  public <V> GlobalSnapshot<S, M> withKeyedState(
      String process, String name, Class<V> type, Map<String, V> values) {
    SortedMap<String, ByteString> own =
        entries.containsKey(process) ? entriesOf(process, "") : new TreeMap<>();
    own.subMap(prefix(name), name + "!").clear(); // '!' is the character after the space.
    values.forEach((key, value) -> {
      KeyedEntry entry = StoredProcess.entry(name, key, codec.encodeValue(value, type));
      own.put(entry.getKey(), entry.getValue());
    });
    var changed = new GlobalSnapshot<>(id, codec, states, channels, entriesWith(process, own));
    changed.keyedState(process, name, type); // Fails if a value can't be read back.
    return changed;
  }

  /**
   * Returns a snapshot in which a process has left, and another has taken over its state, its keyed
   * state, its timers and its messages. If both have a timer with the same key, the earlier one
   * wins. The heir receives the messages that were in flight to the leaving process, and counts as
   * the sender of those that were in flight from it. So the heir may receive messages from itself.
   *
   * @param merge combines the heir's state (the first argument) with that of the leaving process
   * @throws IllegalArgumentException if these aren't two processes in this snapshot, or if both
   *     have the same key in a map; combine such entries first, with {@link #withKeyedState}
   */
  public GlobalSnapshot<S, M> without(String leaving, String heir, BinaryOperator<S> merge) {
    if (leaving.equals(heir)) {
      throw new IllegalArgumentException(leaving + " can't be its own heir");
    }
    if (!states.containsKey(leaving) || !states.containsKey(heir)) {
      throw new IllegalArgumentException(
          "%s and %s must both be in %s".formatted(leaving, heir, states.keySet()));
    }
    SortedMap<String, ByteString> inherited = entriesOf(heir, "");
    for (Map.Entry<String, ByteString> entry : entriesOf(leaving, "").entrySet()) {
      if (DueTime.isTimer(entry.getKey())) {
        inherited.merge(entry.getKey(), entry.getValue(), EARLIER_TIMER);
      } else if (inherited.put(entry.getKey(), entry.getValue()) != null) {
        throw new IllegalArgumentException(
            "%s and %s both have the entry '%s': combine their entries first, with withKeyedState"
                .formatted(leaving, heir, entry.getKey()));
      }
    }
    SortedMap<String, ByteString> newEntries = entriesWith(heir, inherited);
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
                unused -> new ArrayList<>())
            .addAll(messages));
    return new GlobalSnapshot<>(id, codec, newStates, newChannels, newEntries);
  }

  /**
   * Returns a snapshot in a new format, with each state and message converted. Keyed state keeps
   * its encoding. If its format changes too, read each map from this snapshot, and pass the
   * converted values to the new snapshot's {@link #withKeyedState}.
   */
  public <T, N> GlobalSnapshot<T, N> convert(
      Codec<T, N> newCodec, Function<S, T> newState, Function<M, N> newMessage) {
    SortedMap<String, T> newStates = new TreeMap<>();
    states.forEach((process, state) -> newStates.put(process, newState.apply(state)));
    SortedMap<Channel, List<N>> newChannels = new TreeMap<>();
    channels.forEach((channel, messages) ->
        newChannels.put(channel, messages.stream().map(newMessage).toList()));
    return new GlobalSnapshot<>(id, newCodec, newStates, newChannels, entries);
  }

  /**
   * Writes this snapshot to a file, and waits until the file is on disk. An existing file is
   * replaced atomically, so a crash leaves either the old or the new snapshot.
   */
  public void save(Path file) throws IOException {
    SnapshotFile.Builder content =
        SnapshotFile.newBuilder().setSnapshot(id.id().toString()).setTag(id.tag());
    entries.forEach((process, keyed) -> {
      ProcessPart.Builder part = content.addPartsBuilder().setProcess(process).setEntries(keyed);
      S state = states.get(process);
      if (state != null) {
        part.setLocal(encode(process, state));
      }
    });
    SnapshotFiles.write(file, content.build());
  }

  private LocalSnapshot encode(String process, S state) {
    LocalSnapshot.Builder local =
        LocalSnapshot.newBuilder().setState(ByteString.copyFrom(codec.encodeState(state)));
    channels.forEach((channel, messages) -> {
      if (channel.to().equals(process)) {
        ChannelState.Builder saved = local.addChannelsBuilder().setFrom(channel.from());
        messages.forEach(each -> saved.addMessages(ByteString.copyFrom(codec.encodeMessage(each))));
      }
    });
    return local.build();
  }

  /**
   * Reads a file that was written by {@link #save}.
   *
   * @throws IOException if the file is missing or damaged, or the codec can't decode its states and
   *     messages; the message says which
   */
  public static <S, M> GlobalSnapshot<S, M> load(Path file, Codec<S, M> codec) throws IOException {
    return decode(file, SnapshotFiles.read(file), codec);
  }

  static <S, M> GlobalSnapshot<S, M> decode(Path file, SnapshotFile content, Codec<S, M> codec)
      throws IOException {
    SortedMap<String, S> states = new TreeMap<>();
    SortedMap<Channel, List<M>> channels = new TreeMap<>();
    SortedMap<String, ByteString> entries = new TreeMap<>();
    try {
      for (ProcessPart part : content.getPartsList()) {
        if (part.hasLocal()) {
          states.put(
              part.getProcess(), codec.decodeState(part.getLocal().getState().toByteArray()));
        }
        entries.put(part.getProcess(), part.getEntries());
        for (ChannelState channel : part.getLocal().getChannelsList()) {
          List<M> messages = new ArrayList<>();
          for (ByteString message : channel.getMessagesList()) {
            messages.add(codec.decodeMessage(message.toByteArray()));
          }
          channels.put(new Channel(channel.getFrom(), part.getProcess()), messages);
        }
      }
      TaggedId id = new TaggedId(content.getTag(), SnapshotId.parse(content.getSnapshot()));
      return new GlobalSnapshot<>(id, codec, states, channels, entries);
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
