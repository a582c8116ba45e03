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
import cutline.runtime.application.UserCode;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.Membership;
import cutline.runtime.process.NodeContext;
import cutline.runtime.saved.SavedInFlight;
import cutline.runtime.saved.SavedMessage;
import cutline.runtime.saved.SavedResult;
import cutline.runtime.saved.SavedTip;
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
 * finished and committed, its content is only in the store. It {@linkplain Parts stays encoded}.
 */
public final class PartRecorder<S, M> {

  private final NodeContext<S, M> context;
  private final UserCode<S, M> userCode;
  private final boolean needsCuts;
  private final Runnable onDrop;
  private final SnapshotLimits limits;
  private final BufferedStore store;

  /** See {@link Membership#added}. */
  private final List<String> added;

  /**
   * All stored parts, in the order in which {@link #dropOld} drops them. When a snapshot fails, its
   * part moves to the end. Other parts stay in place, because decisions may arrive out of order.
   */
  private final LinkedHashMap<SnapshotId, Part> parts = new LinkedHashMap<>();

  /** The messages that have been recorded since the last commit, by snapshot. */
  private final Map<SnapshotId, List<SavedMessage>> unsaved = new LinkedHashMap<>();

  /** The parts that have been finished since the last commit. */
  private final List<Part> finished = new ArrayList<>();

  /** The snapshot that this process has promised to restore, if any. Its part is never dropped. */
  private @Nullable SnapshotId pinned;

  /** The size of the messages in all parts that are in memory. */
  private long messageBytes;

  private static final class Part {
    /** The state at the cut; {@code null} once the content is only in the store. */
    @Nullable ByteString encodedState;

    /** The messages in flight, by sender. */
    final SortedMap<String, ChannelState.Builder> channels = new TreeMap<>();

    long messages;
    long messageBytes;
    int chunks;
    PartState state = PartState.RECORDING;
    int tag;
    boolean hasEntries;

    /** What the state knew of the journal; see {@link cutline.runtime.journal.Journal#cut}. */
    long tip;

    /** Whether the present codec has written or read the state. */
    boolean isStateDecodable;

    /** Whether the system consisted of other processes at the cut. */
    boolean hasOldMembers;

    ChannelState.Builder channel(String from) {
      return channels.computeIfAbsent(from, name -> ChannelState.newBuilder().setFrom(name));
    }

    void add(String from, ByteString message) {
      messages++;
      messageBytes += message.size();
      channel(from).addMessages(message);
    }

    cutline.runtime.wire.LocalSnapshot.Builder content() {
      var content = cutline.runtime.wire.LocalSnapshot.newBuilder();
      channels.values().forEach(content::addChannels);
      return content.setState(Objects.requireNonNull(encodedState));
    }
  }

  PartRecorder(
      NodeContext<S, M> context,
      UserCode<S, M> userCode,
      List<String> added,
      boolean needsCuts,
      Runnable onDrop) {
    this.needsCuts = needsCuts;
    this.onDrop = onDrop;
    this.userCode = userCode;
    this.added = added;
    this.context = context;
    this.limits = context.config().snapshots();
    this.store = context.store();
  }

  /**
   * Starts a part with the state at the cut. {@code hasEntries} says whether there was keyed state.
   */
  public void begin(SnapshotId id, byte[] state, boolean hasEntries, long tip) {
    check(!id.equals(pinned), "a part is never replaced while it may be restored");
    store.putChunks(PartKey.STATE.key(id), state, 0);
    Part part = part(UnsafeByteOperations.unsafeWrap(state));
    part.isStateDecodable = true;
    parts.put(id, part);
    if (!added.isEmpty()) {
      store.put(PartKey.ADDED.key(id), SavedTopology.newBuilder().addAllAdded(added).build());
    }
    if (tip > 0) {
      part.tip = tip;
      store.put(PartKey.TIP.key(id), SavedTip.newBuilder().setPosition(tip).build());
    }
    if (hasEntries) {
      part.hasEntries = true;
      store.put(PartKey.KEYED.key(id), new byte[0]);
    }
  }

  /** Returns whether this process still has its part, and had no keyed state at the cut. */
  boolean hadNoEntries(SnapshotId id) {
    Part part = parts.get(id);
    return part != null && !part.hasEntries;
  }

  long tip(SnapshotId id) {
    return Objects.requireNonNull(parts.get(id)).tip;
  }

  List<SnapshotId> ids() {
    return parts.keySet().stream().sorted().toList();
  }

  private Part part(ByteString state) {
    Part part = new Part();
    part.encodedState = state;
    for (int from : context.topology().incoming(context.self())) {
      part.channel(context.topology().name(from));
    }
    return part;
  }

  void record(SnapshotId id, ArrivedMessage<M> arrival) {
    recording(id).add(arrival.from(), arrival.bytes());
    messageBytes += arrival.bytes().size();
    var saved = SavedMessage.newBuilder().setFrom(arrival.from()).setMessage(arrival.bytes());
    if (context.topology().index(arrival.from()) < 0) {
      saved.setEntry(Math.max(0, arrival.entry())); // The journal knows an answer by its number.
    }
    unsaved.computeIfAbsent(id, _ -> new ArrayList<>()).add(saved.build());
  }

  long messageBytes() {
    return messageBytes;
  }

  /** Frees a part's content in memory. */
  private void release(@Nullable Part part) {
    if (part != null && part.encodedState != null) {
      part.encodedState = null;
      part.channels.clear();
      messageBytes -= part.messageBytes;
    }
  }

  /**
   * For an observer: returns a part that is still in memory; empty if its state can't be decoded.
   */
  Optional<LocalSnapshot<S, M>> decodableContent(SnapshotId id) {
    Part part = Objects.requireNonNull(parts.get(id));
    SortedMap<String, List<M>> channels = new TreeMap<>();
    part.channels.keySet().forEach(from -> channels.put(from, decodableMessages(id, from)));
    try {
      S state = userCode.decodeState(Objects.requireNonNull(part.encodedState));
      return Optional.of(new LocalSnapshot<>(id, context.name(), state, channels));
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  /** For an observer: returns the messages that have been recorded on one channel so far. */
  List<M> decodableMessages(SnapshotId id, String from) {
    List<M> messages = new ArrayList<>();
    for (ByteString message :
        Objects.requireNonNull(parts.get(id)).channel(from).getMessagesList()) {
      try {
        messages.add(userCode.decodeMessage(message));
      } catch (MalformedException e) {
        // The message blocks its channel, and was reported then.
      }
    }
    return messages;
  }

  private Part recording(SnapshotId id) {
    Part part = parts.get(id);
    check(part != null && !part.state.isFinished(), "only an unfinished part changes");
    return Objects.requireNonNull(part);
  }

  /**
   * Finishes a part whose channels have all closed, and returns its report for the initiator.
   *
   * @param undecodable names a message that the initiator must not decode; empty if there is none
   */
  public Report finish(SnapshotId id, String undecodable) {
    Part part = recording(id);
    part.state = PartState.FINISHED;
    store.put(PartKey.UNDECIDED.key(id), new byte[0]);
    finished.add(part);
    part.channels.forEach(
        (from, channel) -> channel.setIsService(context.topology().index(from) < 0));
    long reported =
        part.channels.values().stream().mapToLong(ChannelState.Builder::getMessagesCount).sum();
    check(reported == part.messages, "a report contains every recorded message");
    return Report.newBuilder().setLocal(part.content().setUndecodable(undecodable)).build();
  }

  /** Called when a snapshot has been decided. Drops this process's part if it isn't finished. */
  public void decided(SnapshotId id) {
    Part part = parts.get(id);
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
    for (Map.Entry<SnapshotId, Part> each : parts.reversed().entrySet()) {
      Part part = each.getValue();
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

  /** Drops the decided parts that have no cut of the keyed state. */
  void dropWithoutCuts() {
    ids().stream()
        .filter(id -> hadNoEntries(id) && !id.equals(pinned))
        .filter(id -> Objects.requireNonNull(parts.get(id)).state.isDecided())
        .forEach(this::drop);
  }

  void drop(SnapshotId id) {
    check(!id.equals(pinned), "a part is kept while it may be restored");
    release(parts.remove(id));
    unsaved.remove(id);
    store.deletePrefix(PartKey.prefix(id));
    onDrop.run();
  }

  void markComplete(SnapshotId id, int tag) {
    Part part = parts.get(id);
    if (part != null && part.state.isFinished() && !part.state.isComplete()) {
      part.state = part.state.completed();
      part.tag = tag;
      store.put(PartKey.RESULT.key(id), SavedResult.newBuilder().setTag(tag).build());
    }
  }

  boolean isFinished(SnapshotId id) {
    Part part = parts.get(id);
    return part != null && part.state.isFinished();
  }

  /** Returns whether a part is stored, even from an earlier epoch. */
  boolean has(SnapshotId id) {
    return parts.containsKey(id);
  }

  /** Returns whether this process has finished its part, but doesn't know the decision yet. */
  boolean isUndecided(SnapshotId id) {
    Part part = parts.get(id);
    return part != null && part.state.isFinished() && !part.state.isDecided();
  }

  /** Returns what a snapshot's cut of the keyed state is still needed for. */
  Cuts.Use useOfCut(SnapshotId id) {
    Part part = parts.get(id);
    if (part != null && part.state.isComplete()) {
      return Cuts.Use.COMPLETE;
    }
    return part == null || part.state.isDecided() ? Cuts.Use.RELEASED : Cuts.Use.UNDECIDED;
  }

  boolean isComplete(SnapshotId id) {
    Part part = parts.get(id);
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
   * Returns why this process can't continue from its part of a snapshot; {@code null} if it can. A
   * message that can't be decoded is no reason, because it will only block its channel.
   */
  @Nullable String whyNotRestorable(SnapshotId id) {
    Part part = parts.get(id);
    if (part == null) {
      return "%s doesn't have snapshot %s; it keeps the last %d complete ones of each initiator"
          .formatted(context.name(), id, limits.kept());
    } else if (part.hasOldMembers) {
      return "snapshot %s was taken before the system of %s consisted of %s: take a new one"
          .formatted(id, context.name(), String.join(", ", context.topology().names()));
    } else if (!part.hasEntries && needsCuts) {
      // The part has no cut with notes, so a restore couldn't list the requests that it forgets.
      return "snapshot %s was taken before %s had a service: take a new one"
          .formatted(id, context.name());
    } else if (!part.state.isFinished()) {
      return "%s has not finished its part of snapshot %s".formatted(context.name(), id);
    }
    try {
      if (!part.isStateDecodable) { // Another version of the application may have written it.
        userCode.decodeState(storedState(id));
        part.isStateDecodable = true;
      }
      return null;
    } catch (MalformedException | Store.StoreException e) {
      return "%s can't decode its part of snapshot %s: %s"
          .formatted(context.name(), id, Untrusted.line(String.valueOf(e.getMessage())));
    }
  }

  /** Returns this process's part of a snapshot, if it is finished and can all be decoded. */
  Optional<LocalSnapshot<S, M>> find(SnapshotId id) throws Store.StoreException {
    Part part = parts.get(id);
    if (part == null || !part.state.isFinished() || part.hasOldMembers) {
      return Optional.empty();
    }
    var content = (part.encodedState == null ? read(id) : part).content().build();
    try {
      return Optional.of(Parts.decode(userCode, id, context.name(), content));
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  public void save() {
    unsaved.forEach((id, messages) -> {
      Part part = Objects.requireNonNull(parts.get(id));
      part.chunks = Parts.saveMessages(store, PartKey.MESSAGES.key(id), part.chunks, messages);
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
      Part part = read(id);
      boolean isRecording = machine.recording(id) != null;
      if (isRecording && !machine.isFinished(id)) {
        part.state = PartState.RECORDING;
      } else if (!isRecording && !store.contains(PartKey.UNDECIDED.key(id))) {
        part.state = part.state.decided();
      }
      messageBytes += part.messageBytes;
      if (part.state.isFinished()) {
        release(part);
      }
      parts.put(id, part);
    }
  }

  private Part read(SnapshotId id) throws Store.StoreException {
    Part part = part(storedState(id));
    part.state = PartState.FINISHED;
    part.hasOldMembers = !added.isEmpty();
    String prefix = PartKey.prefix(id);
    store.scan(
        prefix,
        (key, value) -> {
          switch (PartKey.of(key.substring(prefix.length()))) {
            case STATE, UNDECIDED -> {}
            case KEYED -> part.hasEntries = true;
            case TIP -> part.tip = Untrusted.parse(SavedTip.parser(), value).getPosition();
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

  private void addChunk(Part part, SavedInFlight chunk) {
    part.chunks++;
    for (SavedMessage saved : chunk.getMessagesList()) {
      part.add(saved.getFrom(), saved.getMessage());
    }
  }

  private ByteString storedState(SnapshotId id) throws Store.StoreException {
    return UnsafeByteOperations.unsafeWrap(
        Objects.requireNonNull(store.getChunks(PartKey.STATE.key(id))));
  }

  private static SnapshotId id(String key) {
    return SnapshotId.parse(key.substring(StoreKey.PART.key().length(), key.lastIndexOf(' ')));
  }

  void checkInvariants(SnapshotMachine<?> machine) {
    for (SnapshotId id : machine.undecided()) {
      RecordingState recording = Objects.requireNonNull(machine.recording(id));
      Part part = parts.get(id);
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
          !part.state.isFinished() || part.encodedState == null || finished.contains(part),
          "a committed part is only in the store");
    });
  }
}
