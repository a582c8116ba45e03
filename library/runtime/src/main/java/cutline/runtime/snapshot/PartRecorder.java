package cutline.runtime.snapshot;

import static cutline.runtime.Invariant.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import cutline.core.LocalSnapshot;
import cutline.core.RecordingState;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.SnapshotLimits;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.Membership;
import cutline.runtime.process.NodeContext;
import cutline.runtime.saved.SavedInFlight;
import cutline.runtime.saved.SavedMessage;
import cutline.runtime.saved.SavedResult;
import cutline.runtime.saved.SavedTopology;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.store.StoreKey.PartKey;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.Report;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Stores this process's parts of undecided and recently decided snapshots. Each part consists of
 * the state, the messages in flight, and the tag if the snapshot is COMPLETE. Once a part is
 * finished and committed, its content is only in the store.
 */
public final class PartRecorder<S, M> {

  private final NodeContext<S, M> context;
  private final SnapshotLimits limits;
  private final BufferedStore store;

  /** See {@link Membership#added}. */
  private final List<String> added;

  /**
   * All stored parts, in the order in which {@link #dropOld} drops them. When a snapshot fails, its
   * part moves to the end. Other parts stay in place, because decisions may arrive out of order.
   */
  private final LinkedHashMap<SnapshotId, Part<S, M>> parts = new LinkedHashMap<>();

  /** The messages that have been recorded since the last commit, by snapshot. */
  private final Map<SnapshotId, SavedInFlight.Builder> unsaved = new LinkedHashMap<>();

  /** The parts that have been finished since the last commit. */
  private final List<Part<S, M>> finished = new ArrayList<>();

  /** The snapshot that this process has promised to restore, if any. Its part is never dropped. */
  private @Nullable SnapshotId pinned;

  /** The size of the messages in all parts that are in memory. */
  private long messageBytes;

  private static final class Part<S, M> {
    /** The decoded content; {@code null} if it is only in the store. */
    @Nullable LocalSnapshot<S, M> local;

    /** The encoded messages in flight, by sender. Empty once they have been reported. */
    final SortedMap<String, ChannelState.Builder> encoded = new TreeMap<>();

    /** The encoded state. Empty once it has been reported. */
    byte[] encodedState = {};

    long messages;
    long messageBytes;
    int chunks;
    PartState state = PartState.RECORDING;
    int tag;
    boolean hasEntries;

    /**
     * Whether this process can't decode the state or a message in flight. The part is still
     * reported to the initiator.
     */
    boolean hasUnreadable;

    /** Whether the system consisted of other processes at the cut. */
    boolean hasOldMembers;

    Part(LocalSnapshot<S, M> local) {
      this.local = local;
      local.channels().keySet().forEach(from -> channel(from).setFrom(from));
    }

    void reported() {
      encodedState = new byte[0];
      encoded.clear();
    }

    LocalSnapshot<S, M> local() {
      return Objects.requireNonNull(local);
    }

    private ChannelState.Builder channel(String from) {
      return encoded.computeIfAbsent(from, unused -> ChannelState.newBuilder());
    }

    void add(String from, @Nullable M message, ByteString bytes) {
      messages++;
      messageBytes += bytes.size();
      if (message == null) {
        hasUnreadable = true;
      } else {
        local().channels().computeIfAbsent(from, unused -> new ArrayList<>()).add(message);
      }
      channel(from).setFrom(from).addMessages(bytes);
    }
  }

  PartRecorder(NodeContext<S, M> context, List<String> added) {
    this.added = added;
    this.context = context;
    this.limits = context.config().snapshots();
    this.store = context.store();
  }

  /**
   * Starts a part with the state at the cut. {@code hasEntries} says whether there was keyed state.
   */
  public void begin(SnapshotId id, S state, boolean hasEntries) {
    check(!id.equals(pinned), "a part is never replaced while it may be restored");
    byte[] encoded = context.codec().encodeState(state);
    store.put(PartKey.STATE.key(id), encoded);
    Part<S, M> part = part(id, context.codec().skipsRoundTripCheck() ? state : copy(encoded));
    part.encodedState = encoded.clone();
    parts.put(id, part);
    if (!added.isEmpty()) {
      store.put(PartKey.ADDED.key(id), SavedTopology.newBuilder().addAllAdded(added).build());
    }
    if (hasEntries) {
      part.hasEntries = true;
      store.put(PartKey.KEYED.key(id), new byte[0]);
    }
  }

  /** Returns whether this process still has its part, and had no keyed state at the cut. */
  boolean hadNoEntries(SnapshotId id) {
    Part<S, M> part = parts.get(id);
    return part != null && !part.hasEntries;
  }

  List<SnapshotId> ids() {
    return parts.keySet().stream().sorted().toList();
  }

  /** Copies the state, because the application may later change the object that it returned. */
  private S copy(byte[] state) {
    try {
      return context.codec().decodeState(state);
    } catch (MalformedException e) {
      throw new IllegalArgumentException("the codec can't read the state that it wrote", e);
    }
  }

  private Part<S, M> part(SnapshotId id, S state) {
    SortedMap<String, List<M>> channels = new TreeMap<>();
    for (int from : context.topology().incoming(context.self())) {
      channels.put(context.topology().name(from), new ArrayList<>());
    }
    return new Part<>(new LocalSnapshot<>(id, context.name(), state, channels));
  }

  void record(SnapshotId id, ArrivedMessage<M> arrival) {
    recording(id).add(arrival.from(), arrival.message(), arrival.bytes());
    messageBytes += arrival.bytes().size();
    unsaved
        .computeIfAbsent(id, unused -> SavedInFlight.newBuilder())
        .addMessages(SavedMessage.newBuilder().setFrom(arrival.from()).setMessage(arrival.bytes()));
  }

  long messageBytes() {
    return messageBytes;
  }

  /** Frees a part's content in memory. */
  private void release(@Nullable Part<S, M> part) {
    if (part != null && part.local != null) {
      part.local = null;
      messageBytes -= part.messageBytes;
    }
  }

  /** Returns what has been recorded so far for an undecided snapshot. */
  LocalSnapshot<S, M> recorded(SnapshotId id) {
    return Objects.requireNonNull(parts.get(id)).local();
  }

  private Part<S, M> recording(SnapshotId id) {
    Part<S, M> part = parts.get(id);
    check(part != null && !part.state.isFinished(), "only an unfinished part changes");
    return Objects.requireNonNull(part);
  }

  /** Finishes a part whose channels have all closed, and returns its report for the initiator. */
  public Report finish(SnapshotId id) {
    Part<S, M> part = recording(id);
    part.state = PartState.FINISHED;
    store.put(PartKey.UNDECIDED.key(id), new byte[0]);
    finished.add(part);

    cutline.runtime.wire.LocalSnapshot.Builder local =
        cutline.runtime.wire.LocalSnapshot.newBuilder()
            .setState(UnsafeByteOperations.unsafeWrap(part.encodedState));
    long reported = 0;
    for (ChannelState.Builder channel : part.encoded.values()) {
      local.addChannels(channel);
      reported += channel.getMessagesCount();
    }
    check(reported == part.messages, "a report contains every recorded message");
    part.reported();
    return Report.newBuilder().setLocal(local).build();
  }

  /** Called when a snapshot has been decided. Drops this process's part if it isn't finished. */
  public void decided(SnapshotId id) {
    Part<S, M> part = parts.get(id);
    if (part == null) {
      return;
    }
    if (part.state == PartState.RECORDING) {
      drop(id);
      return;
    }
    part.state = part.state.decided();
    if (part.state == PartState.FAILED) {
      parts.putLast(id, part);
    }
    store.delete(PartKey.UNDECIDED.key(id));
    dropOld(id.initiator());
  }

  /**
   * Keeps the parts of an initiator's last {@link SnapshotLimits#kept} COMPLETE snapshots, and at
   * most as many parts of failed ones.
   */
  private void dropOld(String initiator) {
    List<SnapshotId> old = new ArrayList<>();
    int results = 0;
    int others = 0;
    for (Map.Entry<SnapshotId, Part<S, M>> each : parts.reversed().entrySet()) {
      Part<S, M> part = each.getValue();
      if (part.state.isDecided() && each.getKey().initiator().equals(initiator)) {
        if (results == limits.kept() || (!part.state.isComplete() && others == limits.kept())) {
          old.add(each.getKey());
        } else if (part.state.isComplete()) {
          results++;
        } else {
          others++;
        }
      }
    }
    old.stream().filter(each -> !each.equals(pinned)).forEach(this::drop);
  }

  void drop(SnapshotId id) {
    check(!id.equals(pinned), "a part is kept while it may be restored");
    release(parts.remove(id));
    unsaved.remove(id);
    store.deletePrefix(PartKey.prefix(id));
  }

  void markComplete(SnapshotId id, int tag) {
    Part<S, M> part = parts.get(id);
    if (part != null && part.state.isFinished() && !part.state.isComplete()) {
      part.state = part.state.completed();
      part.tag = tag;
      store.put(PartKey.RESULT.key(id), SavedResult.newBuilder().setTag(tag).build());
    }
  }

  boolean isFinished(SnapshotId id) {
    Part<S, M> part = parts.get(id);
    return part != null && part.state.isFinished();
  }

  /** Returns whether a part is stored, even from an earlier epoch. */
  boolean has(SnapshotId id) {
    return parts.containsKey(id);
  }

  /** Returns whether this process has finished its part, but doesn't know the decision yet. */
  boolean isUndecided(SnapshotId id) {
    Part<S, M> part = parts.get(id);
    return part != null && part.state.isFinished() && !part.state.isDecided();
  }

  /** Returns what a snapshot's cut of the keyed state is still needed for. */
  Cuts.Use useOfCut(SnapshotId id) {
    Part<S, M> part = parts.get(id);
    if (part != null && part.state.isComplete()) {
      return Cuts.Use.COMPLETE;
    }
    return part == null || part.state.isDecided() ? Cuts.Use.RELEASED : Cuts.Use.UNDECIDED;
  }

  boolean isComplete(SnapshotId id) {
    Part<S, M> part = parts.get(id);
    return part != null && part.state.isComplete();
  }

  /** Returns the tag of a snapshot that {@link #isComplete}. */
  int tag(SnapshotId id) {
    return Objects.requireNonNull(parts.get(id)).tag;
  }

  void pin(@Nullable SnapshotId id) {
    pinned = id;
  }

  /**
   * Returns whether this process's part of a snapshot is finished, still stored and decodable, and
   * has the present channels.
   */
  boolean isReadable(SnapshotId id) {
    Part<S, M> part = parts.get(id);
    return part != null && part.state.isFinished() && !part.hasUnreadable && !part.hasOldMembers;
  }

  /** Says why a part is not {@linkplain #isReadable readable}. */
  String unreadableReason(SnapshotId id) {
    if (!has(id)) {
      return "%s doesn't have snapshot %s; it keeps the last %d complete ones of each initiator"
          .formatted(context.name(), id, limits.kept());
    }
    if (Objects.requireNonNull(parts.get(id)).hasOldMembers) {
      return "snapshot %s was taken before the system of %s consisted of %s: take a new one"
          .formatted(id, context.name(), String.join(", ", context.topology().names()));
    }
    return "%s %s its part of snapshot %s"
        .formatted(context.name(), isFinished(id) ? "can't decode" : "has not finished", id);
  }

  /** Returns this process's part of a snapshot if it {@link #isReadable}. */
  Optional<LocalSnapshot<S, M>> find(SnapshotId id) throws Store.StoreException {
    if (!isReadable(id)) {
      return Optional.empty();
    }
    LocalSnapshot<S, M> inMemory = Objects.requireNonNull(parts.get(id)).local;
    return Optional.of(inMemory == null ? read(id).local() : inMemory);
  }

  public void save() {
    unsaved.forEach((id, messages) -> {
      Part<S, M> part = Objects.requireNonNull(parts.get(id));
      store.put(
          PartKey.MESSAGES.key(id) + BufferedStore.padded(part.chunks++, 9), messages.build());
    });
    unsaved.clear();
    finished.forEach(this::release);
    finished.clear();
  }

  /** Loads all parts. Load {@code machine} first, because it knows which parts are undecided. */
  public void load(SnapshotMachine<?> machine) throws Store.StoreException {
    SortedSet<SnapshotId> ids = new TreeSet<>();
    store.scan(
        StoreKey.PART.key(),
        (key, value) -> {
          if (PartKey.of(key.substring(key.lastIndexOf(' ') + 1)) == PartKey.STATE) {
            ids.add(id(key));
          }
        });
    for (SnapshotId id : ids) {
      Part<S, M> part = read(id);
      boolean isRecording = machine.recording(id) != null;
      if (isRecording && !machine.isFinished(id)) {
        part.state = PartState.RECORDING;
      } else if (!isRecording && !store.contains(PartKey.UNDECIDED.key(id))) {
        part.state = part.state.decided();
      }
      messageBytes += part.messageBytes;
      if (part.state.isFinished()) {
        part.reported();
        release(part);
      }
      parts.put(id, part);
    }
  }

  private Part<S, M> read(SnapshotId id) throws Store.StoreException {
    List<byte[]> state = new ArrayList<>();
    store.scan(PartKey.STATE.key(id), (key, value) -> state.add(value));
    Part<S, M> part = stored(id, state.getFirst());
    part.state = PartState.FINISHED;
    part.hasOldMembers = !added.isEmpty();
    String prefix = PartKey.prefix(id);
    store.scan(
        prefix,
        (key, value) -> {
          switch (PartKey.of(key.substring(prefix.length()))) {
            case STATE, UNDECIDED -> {}
            case KEYED -> part.hasEntries = true;
            case ADDED ->
                part.hasOldMembers =
                    !Untrusted.parse(SavedTopology.parser(), value).getAddedList().equals(added);
            case RESULT -> {
              part.state = part.state.completed();
              part.tag = Untrusted.parse(SavedResult.parser(), value).getTag();
            }
            case MESSAGES -> addChunk(part, Untrusted.parse(SavedInFlight.parser(), value));
          }
        });
    return part;
  }

  private void addChunk(Part<S, M> part, SavedInFlight chunk) {
    part.chunks++;
    for (SavedMessage saved : chunk.getMessagesList()) {
      part.add(saved.getFrom(), decoded(saved.getMessage()), saved.getMessage());
    }
  }

  /**
   * Returns a part with this stored state. Another version of the application may have written it,
   * so a state that can't be decoded only makes the part unreadable. It must not keep the process
   * from starting.
   */
  private Part<S, M> stored(SnapshotId id, byte[] state) {
    Part<S, M> part;
    try {
      part = part(id, context.codec().decodeState(state));
    } catch (MalformedException e) {
      part = part(id, context.application().capture()); // Never reported or restored.
      part.hasUnreadable = true;
    }
    part.encodedState = state;
    return part;
  }

  private @Nullable M decoded(ByteString message) {
    try {
      return context.codec().decodeMessage(message.toByteArray());
    } catch (MalformedException e) {
      return null; // Marks the part as unreadable. A restore then says that it can't decode it.
    }
  }

  private static SnapshotId id(String key) {
    return SnapshotId.parse(key.substring(StoreKey.PART.key().length(), key.lastIndexOf(' ')));
  }

  void checkInvariants(SnapshotMachine<?> machine) {
    for (SnapshotId id : machine.undecided()) {
      RecordingState recording = Objects.requireNonNull(machine.recording(id));
      Part<S, M> part = parts.get(id);
      check((part == null) == recording.failed(), "a recording has a part unless it has failed");
      if (part != null) {
        check(
            part.state.isFinished() == machine.isFinished(id),
            "a part is finished when its last channel closes");
        // The part also contains the messages that were undelivered at the cut.
        check(part.messages >= recording.recorded(), "a part contains every message in flight");
      }
    }
    parts.forEach((id, part) -> {
      boolean isRecording = machine.undecided().contains(id);
      check(part.state.isFinished() || isRecording, "only finished parts outlast their recordings");
      // Only another initiator's snapshot can stay undecided through a restore.
      boolean isForeign = !id.initiator().equals(context.name());
      check(
          isRecording ? !part.state.isDecided() : part.state.isDecided() || isForeign,
          "a part has a recording until it is decided");
      check(
          !part.state.isFinished() || part.local == null || finished.contains(part),
          "a committed part is only in the store");
    });
  }
}
