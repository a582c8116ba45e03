package cutline.runtime.node;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.journal.Journal;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.saved.SavedInFlight;
import cutline.runtime.saved.SavedMessage;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.saved.SavedProcess;
import cutline.runtime.saved.SavedResult;
import cutline.runtime.saved.SavedTip;
import cutline.runtime.saved.SavedTopology;
import cutline.runtime.snapshot.Parts;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.store.StoreKey.PartKey;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.ProcessPart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Information about a process, read from its store while no {@link Engine} is using the store. The
 * static methods also fill a new store, and restore one.
 *
 * @param epoch the number of restores so far
 * @param processes the names of all processes in the system
 * @param incarnations the newest known incarnation of each process, including this one
 */
public record StoredProcess(
    String system,
    String name,
    long epoch,
    List<String> processes,
    Map<String, Long> incarnations) {

  /** How many request ids of successful restores are remembered, so that none restores twice. */
  private static final int MAX_REQUEST_IDS = 16;

  /**
   * Returns a value that was stored with {@link NodeAccess#store}; empty if there is none. The
   * store must not be in use by an engine.
   */
  public static Optional<byte[]> storedValue(Store store, String key) throws Store.StoreException {
    List<byte[]> found = new ArrayList<>();
    store.scan(
        StoreKey.KEPT.key(key),
        (name, value) -> {
          if (name.equals(StoreKey.KEPT.key(key))) {
            found.add(value);
          }
        });
    return found.stream().findFirst();
  }

  /**
   * Reads the store of a stopped process.
   *
   * @throws Store.StoreException if the store is empty or can't be read
   */
  public static StoredProcess read(Store store) throws Store.StoreException {
    BufferedStore buffered = new BufferedStore(store);
    SavedProcess process = process(buffered);
    List<String> processes =
        buffered.get(StoreKey.TOPOLOGY.key(), SavedTopology.parser()).getProcessesList();

    Map<String, Long> incarnations = new TreeMap<>();
    incarnations.put(process.getName(), process.getIncarnation());
    buffered.scan(
        StoreKey.PEER.key(),
        SavedPeer.parser(),
        (key, peer) -> incarnations.put(StoreKey.PEER.rest(key), peer.getIncarnation()));
    return new StoredProcess(
        process.getSystem(), process.getName(), process.getEpoch(), processes, incarnations);
  }

  private static SavedProcess process(BufferedStore buffered) throws Store.StoreException {
    if (!buffered.contains(StoreKey.PROCESS.key())) {
      throw new Store.StoreException("it doesn't contain the state of a process");
    }
    return buffered.get(StoreKey.PROCESS.key(), SavedProcess.parser());
  }

  /** Returns whether a snapshot is COMPLETE and the store still contains this process's part. */
  public static boolean canRestore(Store store, SnapshotId snapshot) throws Store.StoreException {
    BufferedStore buffered = new BufferedStore(store);
    return buffered.contains(PartKey.RESULT.key(snapshot))
        && (!buffered.contains(PartKey.KEYED.key(snapshot)) || Cuts.isStored(buffered, snapshot));
  }

  /** Returns the tag of a snapshot that this store {@link #canRestore}. */
  public static int tag(Store store, SnapshotId snapshot) throws Store.StoreException {
    return new BufferedStore(store)
        .get(PartKey.RESULT.key(snapshot), SavedResult.parser())
        .getTag();
  }

  /**
   * Returns an entry of keyed state for {@link #create}.
   *
   * @throws IllegalArgumentException if the map's name, the key or the encoded value is invalid
   */
  public static KeyedEntry entry(String name, String key, byte[] value) {
    String whole = KeyedState.key(name, key);
    ByteString fitting = ByteString.copyFrom(KeyedState.requireFit(whole, value));
    return KeyedEntry.newBuilder().setKey(whole).setValue(fitting).build();
  }

  /**
   * Returns an encoded request or reply for {@link #create}.
   *
   * @throws IllegalArgumentException if it is too large
   */
  public static ByteString message(byte[] encoded) {
    return ByteString.copyFrom(WireMessages.requireFit(encoded));
  }

  /** Returns the name of the system that a store belongs to; empty if the store is new. */
  public static Optional<String> systemOf(Store store) throws Store.StoreException {
    BufferedStore buffered = new BufferedStore(store);
    return buffered.contains(StoreKey.PROCESS.key())
        ? Optional.of(process(buffered).getSystem())
        : Optional.empty();
  }

  /**
   * Returns the initial members, which a store was created with, sorted; empty if no process has
   * run on it.
   */
  public static Set<String> initialMembers(Store store) throws Store.StoreException {
    SavedTopology saved =
        new BufferedStore(store).get(StoreKey.TOPOLOGY.key(), SavedTopology.parser());
    Set<String> initialMembers = new TreeSet<>(saved.getProcessesList());
    saved.getAddedList().forEach(initialMembers::remove);

    return initialMembers;
  }

  /** If the store is new, keeps any process from using it until {@link #create} has filled it. */
  public static void reserve(Store store) throws Store.StoreException {
    BufferedStore buffered = new BufferedStore(store);
    if (!buffered.contains(StoreKey.PROCESS.key())) {
      buffered.put(StoreKey.UNFINISHED.key(), new byte[0]);
      buffered.commit();
    }
  }

  /**
   * Fills a new store with a process's part of a snapshot. When the process starts, it delivers the
   * messages that were in flight. This takes several commits. After a crash between them, no
   * process can use the store until you call this method again.
   *
   * @param part has no {@code local} field if the process wasn't in the snapshot
   * @throws IOException if {@code journal} can't be read
   */
  public static void create(
      Store store, String system, ChannelOrder order, ProcessPart part, EntrySource journal)
      throws Store.StoreException, IOException {
    reserve(store);
    BufferedStore buffered = new BufferedStore(store);
    try {
      KeyedState.replaceAll(buffered, part.getEntries());
    } catch (MalformedException | IllegalArgumentException e) {
      throw new Store.StoreException("the snapshot's keyed state is invalid: " + e.getMessage(), e);
    }
    Journal.fill(buffered, journal);
    buffered.delete(StoreKey.UNFINISHED.key());
    buffered.put(
        StoreKey.PROCESS.key(),
        SavedProcess.newBuilder()
            .setSystem(system)
            .setName(part.getProcess())
            .setIncarnation(1)
            .setBlank(!part.hasLocal() && part.getEntries().isEmpty())
            .setNonFifo(order == ChannelOrder.NON_FIFO)
            .build());
    if (part.hasLocal()) {
      buffered.putChunks(StoreKey.STATE.key(), part.getLocal().getState().toByteArray(), 0);
    }
    List<SavedMessage> inFlight = new ArrayList<>();
    for (ChannelState channel : part.getLocal().getChannelsList()) {
      for (ByteString message : channel.getMessagesList()) {
        inFlight.add(
            SavedMessage.newBuilder().setFrom(channel.getFrom()).setMessage(message).build());
      }
    }
    Parts.saveMessages(buffered, StoreKey.REPLAY.key(" "), 0, inFlight);
    buffered.commit();
  }

  /**
   * Restores a stopped process to its part of a snapshot, with empty logs. You must stop all other
   * processes in the system, too, and restore them to the same snapshot.
   *
   * @param epoch the new epoch, which must be higher than the current epoch of every process
   * @param attempt a random string that can't be guessed, the same for all processes
   * @param incarnation the newest incarnation of this process that is known to any process. It may
   *     be newer than the stored incarnation if the store is an old copy
   */
  public static void restore(
      Store store, SnapshotId snapshot, long epoch, String attempt, long incarnation)
      throws Store.StoreException {
    // The operator has chosen this store, even if it is an old copy. So forget the peers' reports
    // that it is stale, and the incarnation history, which would lead to new ones.
    BufferedStore buffered = new BufferedStore(store);
    buffered.delete(StoreKey.STARTS.key());
    buffered.scan(
        StoreKey.PEER.key(),
        SavedPeer.parser(),
        (key, peer) ->
            buffered.put(key, peer.toBuilder().clearOutdatedReason().clearStaleCause().build()));
    buffered.commit();
    restore(buffered, snapshot, epoch, attempt, incarnation, "");
  }

  /** Restores a process. {@code requestId} is empty unless this process coordinated the restore. */
  static void restore(
      BufferedStore buffered,
      SnapshotId snapshot,
      long epoch,
      String attempt,
      long incarnation,
      String requestId)
      throws Store.StoreException {
    SavedProcess process = process(buffered);
    List<SnapshotId> failed = failedByRestore(buffered, process.getName(), snapshot);
    for (StoreKey kind : StoreKey.values()) {
      switch (kind.onRestore()) {
        case KEEP, REWRITE -> {}
        case DELETE -> buffered.deletePrefix(kind.key());
        case DELETE_IF_FAILED -> {
          for (SnapshotId id : failed) {
            buffered.delete(kind.key(id.toString()));
            buffered.deletePrefix(kind.key(id + " "));
          }
        }
      }
    }
    buffered.scan(
        StoreKey.PEER.key(),
        SavedPeer.parser(),
        (key, saved) -> buffered.put(key, Peer.afterRestore(saved)));
    String part = PartKey.prefix(snapshot);
    int[] chunks = {0};
    buffered.scan(
        part,
        (key, value) -> {
          switch (PartKey.of(key.substring(part.length()))) {
            case UNDECIDED -> buffered.delete(key);
            case STATE, RESULT, KEYED, TIP, ADDED -> {}
            case MESSAGES -> {
              var messages = Untrusted.parse(SavedInFlight.parser(), value).getMessagesList();
              chunks[0] =
                  Parts.saveMessages(buffered, StoreKey.REPLAY.key(" "), chunks[0], messages);
            }
          }
        });
    byte[] state = buffered.getChunks(PartKey.STATE.key(snapshot));
    if (state != null) {
      buffered.deletePrefix(StoreKey.STATE.key());
      buffered.putChunks(StoreKey.STATE.key(), state, 0);
    }
    KeyedState.beginRestore(buffered, snapshot, buffered.contains(PartKey.KEYED.key(snapshot)));
    Journal.restore(buffered, buffered.get(PartKey.TIP.key(snapshot), SavedTip.parser()));
    List<String> requestIds = new ArrayList<>(process.getRestoreRequestsList());
    if (!requestId.isEmpty()) {
      requestIds.add(LocalProcess.storedRequestId(requestId, snapshot));
    }
    buffered.put(
        StoreKey.PROCESS.key(),
        process.toBuilder()
            .setIncarnation(Math.max(incarnation, process.getIncarnation()))
            .clearLastSnapshot()
            .setEpoch(epoch)
            .setEpochAttempt(attempt)
            .setRestored(SnapshotIds.encode(snapshot))
            .clearRestoreRequests()
            .addAllRestoreRequests(
                requestIds.subList(
                    Math.max(0, requestIds.size() - MAX_REQUEST_IDS), requestIds.size()))
            .build());
    buffered.commit();
  }

  /**
   * Returns the undecided snapshots that a restore makes fail. Another initiator's snapshot may be
   * COMPLETE although its decision hasn't arrived, so it doesn't count if its part is finished.
   */
  private static List<SnapshotId> failedByRestore(
      BufferedStore buffered, String self, SnapshotId restored) throws Store.StoreException {
    List<SnapshotId> undecided = new ArrayList<>();
    buffered.scan(
        StoreKey.RECORDING.key(),
        (key, value) -> undecided.add(SnapshotId.parse(StoreKey.RECORDING.rest(key))));
    List<SnapshotId> failed = new ArrayList<>();
    for (SnapshotId id : undecided) {
      boolean mayBeComplete =
          !id.initiator().equals(self) && buffered.contains(PartKey.UNDECIDED.key(id));
      if (!id.equals(restored) && !mayBeComplete) {
        failed.add(id);
      }
    }
    return failed;
  }
}
