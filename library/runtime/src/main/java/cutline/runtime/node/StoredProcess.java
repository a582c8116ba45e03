package cutline.runtime.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.runtime.Store;
import cutline.runtime.channel.Journal;
import cutline.runtime.channel.LocalProcess;
import cutline.runtime.channel.Outbox;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.Wire;
import cutline.runtime.saved.SavedInFlight;
import cutline.runtime.saved.SavedMessage;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.saved.SavedProcess;
import cutline.runtime.saved.SavedResult;
import cutline.runtime.saved.SavedTopology;
import cutline.runtime.snapshot.Calls;
import cutline.runtime.snapshot.Initiator;
import cutline.runtime.snapshot.KeyedState;
import cutline.runtime.snapshot.Recorder;
import cutline.runtime.snapshot.Restores;
import cutline.runtime.snapshot.SavedMachine;
import cutline.runtime.snapshot.Undelivered;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.ProcessPart;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Information about a process, read from its store while no {@link Node} is using the store.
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

  static final String KEPT = "kept ";

  /** How many successful restore requests are remembered, so that they aren't carried out twice. */
  private static final int MAX_REQUESTS = 16;

  private static final List<String> DELETED_BY_RESTORE =
      List.of(
          Peer.PEER,
          Outbox.ENTRIES,
          SavedMachine.RECORDING,
          SavedMachine.DECISIONS,
          Undelivered.REPLAY,
          Restores.RESTORE);

  /**
   * Returns a value that was stored with {@link NodeAccess#store}; empty if there is none. The
   * store must not be in use by a node.
   */
  public static Optional<byte[]> storedValue(Store store, String key) throws Store.StoreException {
    List<byte[]> found = new ArrayList<>();
    store.scan(
        KEPT + key,
        (name, value) -> {
          if (name.equals(KEPT + key)) {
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
    Journal journal = new Journal(store);
    SavedProcess process = process(journal);
    List<String> processes = new ArrayList<>();
    journal.read(
        LocalProcess.TOPOLOGY,
        SavedTopology.parser(),
        (key, saved) -> processes.addAll(saved.getProcessesList()));
    Map<String, Long> incarnations = new TreeMap<>();
    incarnations.put(process.getName(), process.getIncarnation());
    journal.scan(
        Peer.PEER,
        SavedPeer.parser(),
        (key, peer) -> incarnations.put(key.substring(Peer.PEER.length()), peer.getIncarnation()));
    return new StoredProcess(
        process.getSystem(), process.getName(), process.getEpoch(), processes, incarnations);
  }

  private static SavedProcess process(Journal journal) throws Store.StoreException {
    List<SavedProcess> found = new ArrayList<>();
    journal.read(LocalProcess.PROCESS, SavedProcess.parser(), (key, saved) -> found.add(saved));
    if (found.isEmpty()) {
      throw new Store.StoreException("it doesn't contain the state of a process");
    }
    return found.getFirst();
  }

  /** Returns whether a snapshot is COMPLETE and the store still contains this process's part. */
  public static boolean canRestore(Store store, SnapshotId snapshot) throws Store.StoreException {
    Journal journal = new Journal(store);
    return journal.contains(Recorder.key(snapshot, Recorder.RESULT))
        && (!journal.contains(Recorder.key(snapshot, Recorder.KEYED))
            || new KeyedState(journal).load().hasCut(snapshot));
  }

  /** Returns the tag of a snapshot that this store {@link #canRestore}. */
  public static int tag(Store store, SnapshotId snapshot) throws Store.StoreException {
    List<SavedResult> found = new ArrayList<>();
    new Journal(store)
        .read(
            Recorder.key(snapshot, Recorder.RESULT),
            SavedResult.parser(),
            (key, saved) -> found.add(saved));
    return found.getFirst().getTag();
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

  /** Returns the name of the system that a store belongs to; empty if the store is new. */
  public static Optional<String> systemOf(Store store) throws Store.StoreException {
    Journal journal = new Journal(store);
    return journal.contains(LocalProcess.PROCESS)
        ? Optional.of(process(journal).getSystem())
        : Optional.empty();
  }

  /**
   * Fills a new store with a process's part of a snapshot, in one commit. When the process starts,
   * it delivers the messages that were in flight.
   *
   * @param part has no {@code local} field if the process wasn't in the snapshot
   */
  public static void create(Store store, String system, ChannelOrder order, ProcessPart part)
      throws Store.StoreException {
    Journal journal = new Journal(store);
    journal.put(
        LocalProcess.PROCESS,
        SavedProcess.newBuilder()
            .setSystem(system)
            .setName(part.getProcess())
            .setIncarnation(1)
            .setNonFifo(order == ChannelOrder.NON_FIFO)
            .build());
    if (part.hasLocal()) {
      journal.put(Calls.STATE, part.getLocal().getState().toByteArray());
    }
    SavedInFlight.Builder inFlight = SavedInFlight.newBuilder();
    for (ChannelState channel : part.getLocal().getChannelsList()) {
      for (ByteString message : channel.getMessagesList()) {
        inFlight.addMessages(
            SavedMessage.newBuilder().setFrom(channel.getFrom()).setMessage(message));
      }
    }
    if (inFlight.getMessagesCount() > 0) {
      journal.put(Undelivered.REPLAY, inFlight.build());
    }
    try {
      new KeyedState(journal).addAll(KeyedEntries.parseFrom(part.getEntries()));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw new Store.StoreException("the snapshot's keyed state is invalid: " + e.getMessage(), e);
    }
    journal.commit();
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
    restore(new Journal(store), snapshot, epoch, attempt, incarnation, "");
  }

  /**
   * Restores a process. {@code request} is the id of the request for the restore; empty unless this
   * process coordinated the restore.
   */
  static void restore(
      Journal journal,
      SnapshotId snapshot,
      long epoch,
      String attempt,
      long incarnation,
      String request)
      throws Store.StoreException {
    // Deletes the recordings of undecided snapshots, because these snapshots will never be decided.
    journal.scan(
        SavedMachine.RECORDING,
        (key, value) -> {
          SnapshotId id = SnapshotId.parse(key.substring(SavedMachine.RECORDING.length()));
          if (!id.equals(snapshot)) {
            journal.deletePrefix(Recorder.key(id, ""));
            Initiator.delete(journal, id);
          }
        });
    DELETED_BY_RESTORE.forEach(journal::deletePrefix);
    // Keeps the newest incarnation of each peer, so that earlier incarnations can't connect again.
    journal.scan(
        Peer.PEER,
        SavedPeer.parser(),
        (key, known) ->
            journal.put(
                key,
                SavedPeer.newBuilder()
                    .setIncarnation(known.getIncarnation())
                    .setNonce(known.getNonce())
                    .build()));
    String part = Recorder.key(snapshot, "");
    journal.scan(
        part,
        (key, value) -> {
          switch (key.substring(part.length())) {
            case Recorder.STATE -> journal.put(Calls.STATE, value);
            case Recorder.RESULT, Recorder.KEYED -> {}
            case String chunk -> journal.put(Undelivered.REPLAY + " " + chunk, value);
          }
        });
    new KeyedState(journal).load().restore(snapshot, journal.contains(part + Recorder.KEYED));
    SavedProcess process = process(journal);
    List<String> requests = new ArrayList<>(process.getRestoreRequestsList());
    if (!request.isEmpty()) {
      requests.add(LocalProcess.storedRequest(request, snapshot));
    }
    journal.put(
        LocalProcess.PROCESS,
        process.toBuilder()
            .setIncarnation(Math.max(incarnation, process.getIncarnation()))
            .clearLastSnapshot()
            .setEpoch(epoch)
            .setEpochAttempt(attempt)
            .setRestored(Wire.id(snapshot))
            .clearRestoreRequests()
            .addAllRestoreRequests(
                requests.subList(Math.max(0, requests.size() - MAX_REQUESTS), requests.size()))
            .build());
    journal.commit();
  }
}
