package cutline.runtime.node;

import com.google.protobuf.ByteString;
import cutline.core.Initiation;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.BlockedMessage;
import cutline.runtime.HaltCause;
import cutline.runtime.MalformedException;
import cutline.runtime.OpenSnapshot;
import cutline.runtime.PeerStatus;
import cutline.runtime.ProcessEvent;
import cutline.runtime.Sender;
import cutline.runtime.Store;
import cutline.runtime.TaggedId;
import cutline.runtime.Transport;
import cutline.runtime.Warning;
import cutline.runtime.application.ApplicationInvoker;
import cutline.runtime.application.CommittedEventReporter;
import cutline.runtime.application.UndeliveredMessages;
import cutline.runtime.channel.BufferedStore;
import cutline.runtime.channel.Handshakes;
import cutline.runtime.channel.Link;
import cutline.runtime.channel.LocalProcess;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Session;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.keyed.KeyedStateFetcher;
import cutline.runtime.snapshot.Initiator;
import cutline.runtime.snapshot.RestoreProtocol;
import cutline.runtime.snapshot.SnapshotParticipant;
import cutline.runtime.wire.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Everything that an {@link Engine} holds in memory. It passes each event to the component that
 * handles it, and commits their changes together. A restore replaces the whole state with a new
 * one, loaded from the store.
 */
final class NodeState<S, M> {

  /**
   * A handshake takes several steps, and times out if a slow handler fills each of them. So if a
   * peer is disconnected after a very slow step, deliveries, ticks and timers pause for this many
   * nanoseconds, which lets a handshake finish.
   */
  private static final long PAUSE_TIME = 2 * Link.MAX_REDIAL_DELAY;

  /** How long a process with a remote store may go without checking that it still owns it. */
  private static final long OWNER_CHECK_INTERVAL = Duration.ofSeconds(3).toNanos();

  private final NodeContext<S, M> context;
  private final LocalProcess local;
  private final PeerSet peers;
  private final CommittedEventReporter<S, M> events;
  private final KeyedState keyed;
  private final ApplicationInvoker<S, M> invoker;
  private final UndeliveredMessages<M> undelivered;
  private final SnapshotParticipant<S, M> snapshots;
  private final Initiator<S, M> initiator;
  private final RestoreProtocol restores;
  private final KeyedStateFetcher fetcher;
  private final Handshakes handshakes;
  private final TimerRunner<M> timers;

  private final Inboxes inboxes;
  private boolean begun;

  /** Until then, no message is delivered, and no tick runs; see {@link #PAUSE_TIME}. */
  private long pausedUntil = Long.MIN_VALUE;

  /** When to check that this process owns its store; {@code Long.MAX_VALUE} if it always does. */
  private long ownerCheckAt = Long.MAX_VALUE;

  /**
   * {@code earlier} is the state before a restore; {@code null} if the process has just started.
   */
  NodeState(
      NodeContext<S, M> context,
      BiConsumer<HaltCause, String> halt,
      long nonce,
      @Nullable NodeState<S, M> earlier,
      long now)
      throws Store.StoreException {
    this.context = context;
    local = LocalProcess.load(context);
    peers = new PeerSet(context);
    events = new CommittedEventReporter<>(context, local);
    // The entries may fill most of the heap, so a restore changes them in place.
    keyed = earlier == null ? loadKeyedState(context) : earlier.keyed;
    keyed.finishRestore();
    invoker = new ApplicationInvoker<>(context, peers, this::machine, events, keyed);
    timers = new TimerRunner<>(context, invoker, keyed.timers());
    undelivered = new UndeliveredMessages<>(context, invoker, events);
    snapshots =
        new SnapshotParticipant<>(context, local, peers, events, keyed, invoker, undelivered);
    initiator = new Initiator<>(context, local, peers, snapshots, nonce);
    restores = new RestoreProtocol(context, local, peers, snapshots, initiator);
    fetcher = new KeyedStateFetcher(context, peers, snapshots::piece);
    handshakes = new Handshakes(context, local, nonce, peers, restores, halt, earlier != null);
    inboxes = new Inboxes(undelivered, this::handleEntry);
    events.load();
    peers.load(now);
    invoker.at(now);
    // Loading the snapshots drops old cuts, so a prepared restore must pin its cut first.
    restores.load();
    snapshots.load();
    undelivered.load();
    invoker.load();
    initiator.load(now);
    local.save(local.lastSnapshot());
  }

  private static KeyedState loadKeyedState(NodeContext<?, ?> context) throws Store.StoreException {
    Consumer<String> expired =
        id ->
            context.warn(
                new Warning(
                    Warning.Kind.SNAPSHOT_EXPIRED,
                    ("%s can no longer restore snapshot %s, because too many keys have come and"
                            + " gone since: take a new checkpoint, and save snapshots that must last")
                        .formatted(context.name(), id)));
    Cuts cuts = new Cuts(context.store(), context.config().snapshots().kept(), expired);
    return new KeyedState(context.store(), cuts);
  }

  private SnapshotMachine<?> machine() {
    return snapshots.machine();
  }

  /** Continues what a restore doesn't end, and ends the rest of the earlier state's work. */
  void takeOver(NodeState<S, M> earlier, RestoreProtocol.State.Decided decision) {
    restores.takeOver(earlier.restores, decision);
    events.takeOver(earlier.events);
    earlier.fetcher.failAll(
        "snapshot %s was restored meanwhile".formatted(decision.attempt().snapshot()));
    peers.takeOver(earlier.peers);
  }

  // The phases of a step, in their order.

  void begin(long now, StepClock clock) {
    inboxes.beginStep(now < pausedUntil, context.store().waitsForDisk(), clock);
    invoker.at(now);
    if (!begun) {
      begun = true;
      undelivered.replay(clock::isOutOfTime);
      events.reportStart();
      snapshots.abandonIfLarge();
      initiator.abortIfLarge(now);
    }
  }

  void handle(Mail item, long now) {
    switch (item) {
      case Mail.Arrived arrived -> arrived(arrived, now);
      case Mail.Task task -> {
        // A process that has been replaced must not answer from its old state.
        checkOwnerAt(now);
        run(task.action(), task.failed());
      }
      case Mail.Connected(Session session, String peer) -> handshakes.connected(session, peer, now);
      case Mail.DialFailed failed -> handshakes.dialFailed(failed.peer(), failed.failure(), now);
      case Mail.Greeted greeted -> handshakes.greeted(greeted.session(), greeted.hello(), now);
      case Mail.Refused refused -> handshakes.refused(refused.session(), refused.refusal(), now);
      case Mail.Closed(Session session) -> handshakes.closed(session, now);
    }
  }

  private void checkOwnerAt(long time) {
    ownerCheckAt = context.store().isRemote() ? time : Long.MAX_VALUE;
  }

  /** Runs an action as a call to the application, and returns whether it succeeded. */
  boolean run(Runnable action, Consumer<Exception> failed) {
    Exception failure = invoker.call(action);
    if (failure != null) {
      context.afterCommit(() -> failed.accept(failure));
    }
    return failure == null;
  }

  boolean hasWaitingEntries() {
    return inboxes.hasWork();
  }

  void handleWaitingEntries() {
    inboxes.work();
  }

  /**
   * Returns the earliest time for a tick or a timer; {@code Long.MAX_VALUE} if none may run for
   * now.
   */
  long earliestTick() {
    return peers.restoring() == null && handshakes.trustsState() ? pausedUntil : Long.MAX_VALUE;
  }

  void fireTimers(long now, StepClock clock) {
    if (earliestTick() <= now) {
      timers.fireDue(now, clock);
    }
  }

  void end(long now, StepClock clock) {
    if (clock.isVerySlow() && !peers.list().stream().allMatch(Peer::isConnected)) {
      pausedUntil = now + clock.elapsed() + PAUSE_TIME;
    }
    initiator.expire(now);
    snapshots.expire(now);
    restores.at(now);
    handshakes.settle(now);
    fetcher.at(now);
  }

  long nextStep(long now) {
    long work = inboxes.hasWork() ? Math.max(now, pausedUntil) : Long.MAX_VALUE;
    work = Math.min(work, Math.max(earliestTick(), timers.nextAction(now)));
    work = Math.min(work, ownerCheckAt);
    return work == now ? now : Math.min(work, nextDeadline(now));
  }

  private long nextDeadline(long now) {
    return Math.min(
        Math.min(
            Math.min(initiator.nextAction(), events.dueAt()),
            Math.min(snapshots.nextAction(), restores.deadline())),
        Math.min(
            handshakes.nextAction(now), Math.min(peers.nextAction(), fetcher.nextAction(now))));
  }

  /**
   * Commits all changes as one batch. If nothing depends on the commit yet, postpones it and
   * returns {@code false}, so that the markers of a snapshot don't each cause a separate commit.
   *
   * <p>A commit also proves that this process still owns its store. If that proof is due but
   * nothing has changed, this method asks the store.
   */
  boolean commit(long now) throws Store.StoreException {
    boolean isUrgent = invoker.save() || restores.isDecided() || ownerCheckAt <= now;
    if (!isUrgent && peers.mayWait(now) && events.mayWait(now)) {
      return false;
    }
    BufferedStore store = context.store();
    events.save();
    snapshots.save();
    if (!store.isEmpty() || peers.isChanged()) {
      peers.save(store, machine());
      store.commit();
      peers.committed();
      keyed.committed();
    } else if (ownerCheckAt <= now) {
      store.checkOwner();
    } else {
      return true;
    }
    checkOwnerAt(now + OWNER_CHECK_INTERVAL);
    return true;
  }

  /** Sends each peer what is due. Call this only after a commit. */
  void transmit(Transport transport, Mailbox mailbox, long now) {
    for (Peer peer : peers) {
      String name = peer.name();
      peer.transmit(now, undelivered.stopReason(name));
      context.listener().measured(name, peer.backlog(), undelivered.isBlocked(name));
      peer.reconnect(transport, mailbox, now);
    }
    context.listener().measuredSelf(keyed.timers().earliest(), peers.outdatedReason() == null);
  }

  /** Returns the restore that ends this state; {@code null} if none has been decided. */
  RestoreProtocol.State.@Nullable Decided decidedRestore() {
    return restores.decision();
  }

  void closeConnections() {
    peers.forEach(Peer::disconnect);
  }

  // Entries from peers.

  private void arrived(Mail.Arrived arrived, long now) {
    Session session = arrived.session();
    Peer peer = peers.connectedBy(session);
    if (peer == null) {
      peer = handshakes.agreed(session);
    }
    if (peer != null) {
      acknowledged(peer, arrived, now);
    }
    for (Mail.Numbered numbered : arrived.entries()) {
      if (peer == null || !peer.isConnected()) {
        session.handled(numbered);
      } else if (isSignal(numbered.entry())) {
        session.handled(numbered);
        applyOrReject(peer, numbered.entry(), now);
      } else {
        inboxes.add(peer, session, numbered);
        if (undelivered.isFull(peer.name())) {
          peer.acknowledgeBy(now); // Tells the peer why its entry has to wait.
        }
      }
    }
    inboxes.work();
  }

  private void acknowledged(Peer peer, Mail.Arrived arrived, long now) {
    try {
      peer.acknowledged(arrived, now);
    } catch (MalformedException e) {
      reject(peer, String.valueOf(e.getMessage()));
    }
  }

  /** See {@link Peer#signal}. */
  private static boolean isSignal(Entry entry) {
    return entry.getNumber() == 0
        && (entry.hasRestorePrepare()
            || entry.hasRestoreVote()
            || entry.hasRestoreAbort()
            || entry.hasKeyedRequest()
            || entry.hasKeyedPiece()
            || entry.hasReport());
  }

  private void handleEntry(Peer peer, Mail.Numbered numbered) {
    long now = invoker.now();
    Entry entry = numbered.entry();
    peer.oweAcknowledgement(entry, now);
    if (peer.received().contains(entry.getNumber())) {
      return;
    }
    if (!peer.awaits(entry.getNumber())) {
      reject(
          peer,
          "entry %d arrived too early: only entries up to %s had been received"
              .formatted(entry.getNumber(), peer.received()));
    } else if (applyOrReject(peer, entry, now)) {
      peer.receive(numbered);
    }
  }

  private boolean applyOrReject(Peer peer, Entry entry, long now) {
    try {
      apply(peer, entry, now);
      return true;
    } catch (MalformedException e) {
      reject(peer, "entry %d: %s".formatted(entry.getNumber(), e.getMessage()));
      return false;
    }
  }

  private void reject(Peer peer, String what) {
    Session session = Objects.requireNonNull(peer.session());
    context.warn(
        new Warning(
            Warning.Kind.PROTOCOL_ERROR,
            "%s closed the connection to %s (%s): %s"
                .formatted(context.name(), peer.name(), session.remote(), what)));
    peers.disconnect(peer);
  }

  /** Handles an entry from a peer. If this method throws an exception, nothing has changed. */
  private void apply(Peer peer, Entry entry, long now) throws MalformedException {
    switch (entry.getContentCase()) {
      case MESSAGE -> {
        requireChannel(peer);
        List<SnapshotId> carried = WireMessages.carried(context.topology(), entry);
        if (peer.comesInOrder() && !carried.isEmpty()) {
          throw new MalformedException(
              "a message that carries snapshot ids, although the channel is FIFO");
        }
        snapshots.messageArrived(peer, entry, carried);
      }
      case MARKER -> {
        requireChannel(peer);
        snapshots.markerArrived(peer, entry.getNumber(), WireMessages.marker(entry.getMarker()));
      }
      case REPORT -> initiator.reportArrived(peer.name(), entry.getReport(), now);
      case DECISION -> snapshots.decisionArrived(peer, entry.getDecision());
      case RESTORE_PREPARE -> restores.prepareArrived(peer, entry.getRestorePrepare(), now);
      case RESTORE_VOTE -> restores.voteArrived(peer, entry.getRestoreVote());
      case RESTORE_ABORT -> restores.abortArrived(peer, entry.getRestoreAbort());
      case KEYED_REQUEST -> fetcher.requestArrived(peer, entry.getKeyedRequest());
      case KEYED_PIECE -> fetcher.pieceArrived(peer, entry.getKeyedPiece());
      case CONTENT_NOT_SET -> throw new MalformedException("an entry without content");
    }
  }

  private void requireChannel(Peer peer) throws MalformedException {
    if (!context.topology().connects(peer.index(), context.self())) {
      throw new MalformedException("there is no channel from " + peer.name());
    }
  }

  // The operations of NodeAccess, which documents them.

  Sender<M> sender() {
    return invoker;
  }

  Initiation initiate(String request, Duration timeout) {
    return initiator.initiate(request, timeout, settle(timeout));
  }

  void cancel(String request) {
    initiator.cancel(request);
  }

  void restore(String request, SnapshotId snapshot, OptionalInt tag, Duration timeout) {
    restores.begin(request, snapshot, tag, timeout, settle(timeout));
  }

  void fetchKeyedState(
      SnapshotId id, Duration timeout, CompletableFuture<SortedMap<String, ByteString>> result) {
    fetcher.begin(id, timeout, settle(timeout), result);
  }

  /** Checks a timeout, keeps the current call's changes, and returns the current time. */
  private long settle(Duration timeout) {
    if (timeout.isNegative() || timeout.compareTo(NodeContext.MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "the timeout must be between zero and one day, not " + timeout);
    }
    invoker.settle();
    return invoker.now();
  }

  void unblock(Consumer<UndeliveredMessages<M>> action) {
    invoker.settle();
    action.accept(undelivered);
    invoker.settle();
  }

  Duration totalTimeout(Duration timeout) {
    return context.totalTimeout(timeout);
  }

  @Nullable SnapshotId restoring() {
    return peers.restoring();
  }

  long epoch() {
    return local.epoch();
  }

  @Nullable SnapshotId restored() {
    return local.restored();
  }

  Optional<LocalSnapshot<S, M>> part(SnapshotId id) {
    return snapshots.part(id);
  }

  List<TaggedId> restorable() {
    return snapshots.restorable();
  }

  List<BlockedMessage<M>> blockedMessages() {
    return undelivered.list();
  }

  void requireUpToDate() {
    peers.requireUpToDate();
  }

  void requireNoRestore() {
    peers.requireNoRestore();
  }

  List<OpenSnapshot> openSnapshots() {
    return machine().undecided().stream()
        .map(id -> new OpenSnapshot(id, machine().closedChannels(id), initiator.reported(id)))
        .toList();
  }

  void observe(@Nullable Consumer<ProcessEvent<S, M>> by) {
    events.observe(by);
  }

  void store(String key, byte[] value) {
    context.store().put(key, value);
  }

  List<PeerStatus> peerStatuses() {
    return peers.list().stream()
        .map(peer ->
            new PeerStatus(
                peer.name(),
                peer.isConnected(),
                peer.incarnation() != null,
                machine().sentTo(peer.index()),
                machine().receivedFrom(peer.index()),
                undelivered.count(peer.name())))
        .toList();
  }

  List<M> unacknowledgedMessages(String to) throws MalformedException {
    List<M> messages = new ArrayList<>();
    for (byte[] frame : peer(to).backlogInMemory()) {
      byte[] message = WireMessages.parse(frame).getEntry().getMessage().toByteArray();
      messages.add(context.codec().decodeMessage(message));
    }
    return messages;
  }

  Peer peer(String name) {
    return peers.get(name);
  }

  Map<String, @Nullable Object> keyedChanges() {
    return invoker.keyedChanges();
  }

  void trustState(boolean trust) {
    handshakes.trustState(trust);
  }

  void checkInvariants() {
    peers.checkInvariants(machine());
    undelivered.checkInvariants();
    snapshots.checkInvariants();
    initiator.checkInvariants();
    restores.checkInvariants();
  }
}
