package cutline.runtime.journal;

import cutline.runtime.EngineRefusedException;
import cutline.runtime.ReservedMaps;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.listener.JournalSize;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.saved.SavedTip;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.store.UncheckedStoreException;
import cutline.runtime.wire.KeyedPiece;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Remembers everything that has crossed the system's boundary: the {@link Replies} to clients, and
 * the {@link Makings} of requests to services, with their answers. A restore can undo the state,
 * but not what a client or a provider has seen. So it never rolls the journal back. Instead, each
 * fact has a <i>position</i>, and each state <i>knows</i> some of the positions:
 *
 * <pre>
 * position                                      the state knows
 *    1   Ann's charge is made                   1
 *        the snapshot S is taken
 *    2   Ann's charge is answered, and          1 to 2
 *        she gets her reply
 *    3   Bob's charge is made and answered      1 to 3
 *        S is restored                          1
 *    4   Ann's charge gets its recorded answer  1, 4
 *    5   Bob comes back, and his charge is      1, 4 to 5
 *        made again, with its recorded answer
 * </pre>
 *
 * <p>Between 3 and 5, Bob's key is unused, and his charge is <i>listed</i> as forgotten. Had he not
 * come back, the application would have <i>settled</i> it, for example with a refund. The provider
 * is asked only once for each charge.
 *
 * <p><b>Invariant:</b> in the current state and in each restorable snapshot, a client's key is used
 * exactly if it is open or the state knows its reply. And each request that was ever made to a
 * service is exactly one of known, settled and listed. Only the {@link Retention} ends a key or a
 * settlement.
 *
 * <p>A crash leaves this behind:
 *
 * <ul>
 *   <li><b>In a step:</b> nothing of it. A fact is in the commit of the call that has caused it,
 *       and neither a reply nor an attempt leaves before that commit. So only an answer can be
 *       lost, and the service is then asked again, with the same id.
 *   <li><b>In a restore:</b> its first commit decides what the state knows. The later ones only
 *       move and index records, and {@link #load} continues with that at every start.
 * </ul>
 *
 * <p>Any method may throw an {@link UncheckedStoreException}, after which the process must stop.
 */
public final class Journal {

  private final JournalStore store;
  private final Timeline timeline;
  private final Retention retention;
  private final Replies replies;
  private final Makings makings;
  private final Garbage garbage;
  private final Export export;
  private final KeyedState keyed;

  /** By the name of their map. */
  private final Map<String, OpenRequests> open = new TreeMap<>();

  private boolean hasRoom;

  /** Reads the head, and writes nothing. Call {@link #load} before the first transaction. */
  public Journal(BufferedStore buffered, KeyedState keyed, Retention retention)
      throws Store.StoreException {
    this.keyed = keyed;
    this.retention = retention;
    store = new JournalStore(buffered);
    timeline = new Timeline(buffered);
    retention.resume(timeline.head().getRunningTime());
    replies = new Replies(store, timeline, retention);
    makings = new Makings(store, timeline, retention);
    garbage = new Garbage(timeline, retention, replies, makings);
    export = new Export(timeline, replies.log(), makings.table());
  }

  /** Adds to a restore's commit that the state knows only what a snapshot with this tip knew. */
  public static void restore(BufferedStore store, SavedTip tip) throws Store.StoreException {
    Timeline.branch(store, tip);
  }

  /**
   * Replaces the journal of a new store with the export of a saved snapshot, in several commits.
   */
  public static void fill(BufferedStore store, EntrySource source)
      throws Store.StoreException, IOException {
    store.deletePrefix(StoreKey.JOURNAL);
    store.commit();
    BufferedStore none = new BufferedStore(new MemoryStore()); // The import needs no keyed state.
    KeyedState empty = new KeyedState(none, new Cuts(none, 1, _ -> {}), 0);
    Journal journal = new Journal(store, empty, new Retention(Duration.ZERO, () -> 0, () -> 0));
    try {
      Import target = journal.newImport();
      source.forEach(entry -> target.add(entry.getKey(), entry.getValue().toByteArray()));
      target.flush();
    } catch (UncheckedStoreException e) {
      throw e.failure();
    }
  }

  private Import newImport() {
    return new Import(timeline, replies, makings, this::commit);
  }

  /** Carries out a restore of the keyed state that has begun, if any. */
  public void finishRestore() throws Store.StoreException {
    try {
      keyed.finishRestore(new Migration(newImport()));
    } catch (UncheckedStoreException e) {
      throw e.failure();
    }
  }

  /**
   * Brings the journal up to date with the state, after a start or a restore. That takes as long as
   * reading the forgotten requests, and commits if there is something to change.
   *
   * @return whether the list of forgotten requests from version 0.2.0 was incomplete
   */
  public boolean load(Makings.Identifier identifier) {
    Set<Long> openMakings = new HashSet<>();
    boolean areForeign = timeline.head().getLastMaking() == 0;
    for (String service : services()) {
      OpenRequests requests = requestsTo(service);
      requests.forEach((id, request) -> {
        var own = areForeign ? request.toBuilder().clearMaking().build() : request;
        if (!own.equals(request)) {
          requests.set(id, own); // The number is from the system that has saved the snapshot.
        }
        openMakings.add(OpenRequests.making(id, own));
      });
    }
    clients();
    makings.moveForgotten(this::commitIfLarge);
    commit();
    boolean wasIncomplete = new Migration(newImport()).run(keyed);
    if (timeline.head().getLastPosition() > 0) {
      makings.review(identifier, openMakings, this::commitIfLarge);
    }
    commit();
    return wasIncomplete;
  }

  private void commitIfLarge() {
    if (makings.table().hasManyChanges()) {
      commit();
    }
  }

  private void commit() {
    store.writes().progress().advance();
    boolean isChanged = save();
    if (keyed.saveWithoutDividers() || isChanged) {
      store.commit();
    }
  }

  /** Returns the replies to clients. */
  public Replies replies() {
    return replies;
  }

  /** Returns the requests to services, and their answers. */
  public Makings makings() {
    return makings;
  }

  /** Returns the clients' unanswered requests, by key. */
  public OpenRequests clients() {
    return open(ReservedMaps.CLIENTS);
  }

  /** Returns the unanswered requests to a service, by id. */
  public OpenRequests requestsTo(String service) {
    return open(ReservedMaps.SERVICE + service);
  }

  private OpenRequests open(String map) {
    return open.computeIfAbsent(map, _ -> new OpenRequests(keyed, timeline, map));
  }

  /** Returns the names of the services that have unanswered requests. */
  public List<String> services() {
    return keyed.names().stream()
        .map(map -> map.replace(ReservedMaps.SCRATCH, ""))
        .filter(map -> map.startsWith(ReservedMaps.SERVICE))
        .map(map -> map.substring(ReservedMaps.SERVICE.length()))
        .distinct()
        .toList();
  }

  /** Returns the replies that a restore has forgotten, and whose clients haven't come back. */
  public Page<Replies.Reply> forgottenReplies(long from) {
    return replies.forgotten(from, clients()::has);
  }

  /**
   * Refuses new work if the store is nearly full, because a full one stops the whole process. It
   * asks the store once for each commit.
   */
  public void requireRoom(String process) {
    String reason = hasRoom ? null : store.writes().whyNoRoom();
    if (reason != null) {
      throw new EngineRefusedException(
          EngineRefusedException.Kind.BUSY, process + " takes no new requests, because " + reason);
    }
    hasRoom = true;
  }

  /** Returns whether a request to a service would get a record. */
  public boolean isRecording() {
    return timeline.hasSnapshots();
  }

  /** Returns the figures for the gauges. */
  public JournalSize size() {
    return new JournalSize(
        replies.log().entries() + makings.log().entries() + makings.rows(),
        replies.log().bytes() + makings.log().bytes() + makings.rowBytes(),
        makings.listed());
  }

  // Transactions.

  /** Sets the point that {@link #undo} returns to. */
  public void mark() {
    timeline.mark();
  }

  /** Undoes the changes of a call that has failed. */
  public void undo() {
    timeline.undo();
  }

  /** Adds the changes to the next commit, and returns whether there were any. */
  public boolean save() {
    store.requireNoFailure();
    hasRoom = false;
    makings.table().save();
    if (!timeline.isChanged()) {
      return false;
    }
    seal();
    replies.save();
    timeline.head().setRunningTime(retention.runningTime());
    timeline.save();
    return true;
  }

  private void seal() {
    replies.seal();
    makings.seal();
    timeline.advance();
    timeline.mark();
  }

  /** Returns when {@link #collectGarbage} has work. */
  public long dueAt() {
    return garbage.dueAt();
  }

  /** Deletes a little of what is no longer needed, if that is due. */
  public void collectGarbage(long now, boolean hasHeldAnswers) {
    garbage.runDue(now, hasHeldAnswers);
  }

  // Snapshots.

  /**
   * Returns the <i>tip</i>, which says what the state knows now; 0 if nothing. Call this just
   * before the keyed state's cut.
   */
  public long cut() {
    open.values().forEach(OpenRequests::beforeCut);
    seal();
    return timeline.tip();
  }

  /** {@code tips} returns the tip of each snapshot that is, or may become, restorable. */
  public void follow(Supplier<LongStream> tips) {
    timeline.follow(tips);
  }

  /** Call this whenever a snapshot begins, or may have stopped being restorable. */
  public void snapshotsChanged() {
    garbage.snapshotsChanged();
  }

  /** Returns the cursor at which a snapshot's {@link Export} starts; empty if that has nothing. */
  public String exportStart(long tip) {
    return tip > 0 && hasExports() ? Export.start(tip) : "";
  }

  /** Returns whether any snapshot may have something to export. */
  public boolean hasExports() {
    return replies.log().entries() + makings.rows() > 0;
  }

  /** Returns the piece of an {@link Export} that starts at a cursor. */
  public KeyedPiece.Builder export(String cursor) {
    return export.piece(cursor);
  }
}
