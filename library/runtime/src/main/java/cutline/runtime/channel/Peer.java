package cutline.runtime.channel;

import static cutline.runtime.Invariant.check;
import static cutline.runtime.saved.StaleCause.MISSING_COMMITS;
import static cutline.runtime.saved.StaleCause.MISSING_INCARNATION;
import static cutline.runtime.time.Deadlines.AT_ONCE;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.core.Topology;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.Incarnation;
import cutline.runtime.process.NodeContext;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.saved.SavedPeerOrBuilder;
import cutline.runtime.saved.StaleCause;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.time.Deadlines;
import cutline.runtime.wire.Acknowledgement;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Another process, with the channels in both directions and the {@link Link} that carries them.
 *
 * <p>A channel carries <i>entries</i>: the application's messages, and the snapshots' markers,
 * reports and decisions. Each takes effect exactly once, although connections break and processes
 * crash. The sender numbers its entries, and keeps them in a log, the {@link Outbox}, until they
 * are acknowledged. The receiver remembers the numbers that it has {@link #received}, and drops an
 * entry that it already has.
 *
 * <pre>
 *    sender                                         receiver
 * 1  commit entry n, together with
 *    the change that caused it
 *                  ─────────── Entry n ──────────▶
 * 2                                                 commit its effect, together
 *                                                   with the number n
 *                  ◀───── Acknowledgement n ──────
 * 3  delete entry n, in a later commit
 * </pre>
 *
 * <p><b>Invariant:</b> a committed entry is in the sender's store, or its effect and its number are
 * in the receiver's, or both. That holds because each arrow leaves only after the commit above it.
 * If the application can't handle a message, the effect is that the receiver stores the message for
 * a retry. Only a restore discards entries, because it resets all channels.
 *
 * <p>A crash loses everything since the last commit, and ends the connection. The next one begins
 * with {@linkplain Handshakes hellos}, in which each side says what it has received. That counts as
 * an acknowledgement, and the sender then sends the rest. So a crash leaves this behind:
 *
 * <ul>
 *   <li><b>The sender, before commit 1:</b> nothing. The change is lost with its entry. Nobody has
 *       seen the number n, so the next entry can have it.
 *   <li><b>The sender, between commits 1 and 3:</b> the entry. It is sent again only if the
 *       receiver's hello lacks it.
 *   <li><b>The receiver, before commit 2:</b> neither the effect nor the number. The entry is sent
 *       again, and takes effect then.
 *   <li><b>The receiver, after commit 2:</b> both. Even if the acknowledgement never left, the next
 *       hello tells the sender.
 * </ul>
 *
 * <p>{@code docs/internals/protocol.md#entries} has the rules on the wire.
 */
public final class Peer {

  /** How long the acknowledgement of a report or a decision may wait, in nanoseconds. */
  public static final long ACKNOWLEDGEMENT_DELAY = 5_000_000;

  /**
   * How long the acknowledgement of a marker may wait, in nanoseconds. Most snapshots are over by
   * then, so they aren't slowed down by a second message on every channel.
   */
  public static final long MARKER_ACKNOWLEDGEMENT_DELAY = 250_000_000;

  /**
   * If more than this many markers and decisions are unacknowledged, the peer is left out of new
   * snapshots.
   */
  private static final int MAX_CONTROL_ENTRIES = 1_000;

  /**
   * A peer's report that this process's store is stale.
   *
   * @param reason the details, in a sentence. It is only shown, so it can be reworded
   */
  record StaleReport(StaleCause cause, String reason) {

    /** Version 0.1.0 stored no cause. Its only sentence about an incarnation had this ending. */
    private static final String OLD_ENDING = " that isn't in this store";

    static @Nullable StaleReport of(SavedPeerOrBuilder saved) {
      String reason = saved.getOutdatedReason();
      StaleCause cause = saved.getStaleCause();
      if (cause == StaleCause.NO_CAUSE) {
        cause = reason.endsWith(OLD_ENDING) ? MISSING_INCARNATION : MISSING_COMMITS;
      }
      return reason.isEmpty() ? null : new StaleReport(cause, reason);
    }
  }

  private final int index;
  private final String name;
  private final Outbox outbox;
  private final BackPressure pressure;
  private final Link link;
  private final boolean comesInOrder;

  /** Whether the peer was added to the running system, and so isn't an initial member. */
  private final boolean isAdded;

  /** The system's processes according to the peer's last hello; empty if it hasn't said. */
  private List<String> processes = List.of();

  /** The numbers of the peer's entries that have taken effect here. */
  private SequenceSet received = new SequenceSet(0);

  private long receivedDigest;

  /**
   * The peer's incarnation at the last handshake; {@code null} if the two have never been
   * connected.
   */
  private @Nullable Incarnation incarnation;

  private @Nullable StaleReport staleReport;

  /** The number of the last snapshot whose decision wasn't sent to the peer; 0 if none. */
  private long missedDecision;

  /** Whether a durable field of this class has changed since the last commit. */
  private boolean changed;

  /**
   * When to acknowledge the {@link #received} entries; {@link Deadlines#NEVER} if all of them have
   * been acknowledged.
   */
  private long acknowledgeBy = NEVER;

  /** How many markers have arrived since our last acknowledgement. */
  private int owedMarkers;

  /** Whether the last acknowledgement has said that this process accepts no more messages. */
  private boolean hasReportedStop;

  /** The frames that {@link #sendUnlogged} has queued. */
  private final List<byte[]> unlogged = new ArrayList<>();

  /** Loads the channels to and from the process with this index. */
  Peer(NodeContext<?, ?> context, int index, Link link, boolean isAdded)
      throws Store.StoreException {
    Topology topology = context.topology();
    int self = context.self();
    this.isAdded = isAdded;
    this.index = index;
    this.name = topology.name(index);
    this.outbox = new Outbox(name, order(topology, self, index), context.config().channels());
    this.comesInOrder = order(topology, index, self) == ChannelOrder.FIFO;
    this.pressure = new BackPressure(outbox, topology.size());
    this.link = link;
    load(context, context.step().now());
  }

  /**
   * Returns the order of entries between two processes. Even without a channel for messages,
   * processes exchange reports and decisions, which always arrive in order.
   */
  private static ChannelOrder order(Topology topology, int from, int to) {
    return topology.connects(from, to) ? topology.order(from, to) : ChannelOrder.FIFO;
  }

  /** Returns the peer's index in the topology. */
  public int index() {
    return index;
  }

  public String name() {
    return name;
  }

  /** Returns the link to the peer. Only handshakes and probes need it. */
  Link link() {
    return link;
  }

  /** Returns the log of entries to the peer. Only hellos need it, to compare it with the peer's. */
  Outbox outbox() {
    return outbox;
  }

  /** Returns the connection that carries the channels; {@code null} if the peer is disconnected. */
  public @Nullable Session session() {
    return link.session();
  }

  public boolean isConnected() {
    return link.isConnected();
  }

  /** Appends an entry to the log, and returns its number. It is sent after the next commit. */
  public long append(Entry.Builder entry) {
    outbox.append(entry);
    return outbox.last();
  }

  /** Like {@link #append}, for an application's message that must not leave before {@code due}. */
  public long appendMessage(Topology topology, List<SnapshotId> carried, byte[] message, long due) {
    outbox.append(WireMessages.message(topology, outbox.nextNumber(), carried, message), due);
    return outbox.last();
  }

  /** Removes the last message from the log, because the call that sent it has failed. */
  public void withdrawMessage() {
    outbox.withdraw();
  }

  /** Returns how many messages the peer hasn't acknowledged. */
  public long backlog() {
    return outbox.count(Outbox.Kind.MESSAGE);
  }

  /** Returns the encoded messages of the backlog, as far as they are in memory. */
  public List<byte[]> backlogInMemory() {
    return outbox.unacknowledgedMessages();
  }

  /** See {@link Outbox#inTransit}. */
  public int inTransit() {
    return outbox.inTransit();
  }

  public boolean isBacklogFull() {
    return !outbox.hasRoomForMessage();
  }

  public boolean backlogFitsIntoSnapshot() {
    return outbox.fitsIntoSnapshot();
  }

  public long unacknowledgedReportBytes() {
    return outbox.bytes(Outbox.Kind.REPORT);
  }

  /** Says whether the backlog is full, or messages to the peer lead to a full channel. */
  public Pressure pressure() {
    return pressure;
  }

  /** Remembers that a message from this peer has added to something that is under pressure. */
  public void causedWorkFor(Pressure congested) {
    pressure.leadsTo(congested);
  }

  /** Returns why the peer accepts no more messages; empty if it does. */
  public String stopReason() {
    return isConnected() ? pressure.stopReason() : "";
  }

  /** Returns whether a marker or a decision waits among messages that the peer doesn't accept. */
  public boolean isMarkerStalled() {
    return outbox.count(Outbox.Kind.CONTROL) > 0 && backlog() > 0 && !stopReason().isEmpty();
  }

  /** Removes the entries that the peer has acknowledged from the log. */
  public void acknowledged(Mail.Arrived arrived, long now) throws MalformedException {
    if (outbox.isOutOfOrder(arrived.acknowledged())) {
      throw new MalformedException(
          "it acknowledged entries with gaps, although the channel is FIFO");
    } else if (!outbox.canAcknowledge(arrived.acknowledged())) {
      throw new MalformedException("it acknowledged entries that were not sent");
    } else if (arrived.last() != null) {
      outbox.acknowledge(arrived.acknowledged());
      pressure.reported(arrived.last(), now);
    }
  }

  boolean hasEntriesToSave() {
    return outbox.isChanged();
  }

  boolean isChanged() {
    return changed || outbox.isChanged();
  }

  /**
   * Adds the channels' changes to the next commit. Acknowledged entries are deleted in the same
   * commit that stores the acknowledged number. Otherwise, a restart would find a gap in the log.
   */
  void save(BufferedStore store, SnapshotMachine<?> machine) throws Store.StoreException {
    if (isChanged() || outbox.hasAcknowledgedChunk()) {
      put(store, machine);
      outbox.save(store);
      outbox.refill(store);
      outbox.deleteAcknowledgedChunks(store);
    }
  }

  private void put(BufferedStore store, SnapshotMachine<?> machine) {
    SavedPeer.Builder saved =
        SavedPeer.newBuilder()
            .setReceived(received.upTo())
            .setReceivedAbove(received.above())
            .setReceivedDigest(receivedDigest)
            .setAcknowledgedDigest(outbox.acknowledgedDigest())
            .setSent(outbox.last())
            .setAcknowledged(outbox.acknowledged())
            .setMissedDecision(missedDecision)
            .setMessagesSent(machine.sentTo(index))
            .setMessagesReceived(machine.receivedFrom(index));
    if (staleReport != null) {
      saved.setOutdatedReason(staleReport.reason()).setStaleCause(staleReport.cause());
    }
    if (incarnation != null) {
      saved.setIncarnation(incarnation.counter()).setNonce(incarnation.nonce());
    }
    store.put(StoreKey.PEER.key(name), saved.build());
  }

  /**
   * Returns what is left of a stored peer after a restore, which empties the channels. The peer's
   * newest incarnation stays, so that earlier ones can't connect again. So does its report that our
   * store is stale, because a restore doesn't make an old copy any newer.
   */
  public static SavedPeer afterRestore(SavedPeer saved) {
    return SavedPeer.newBuilder()
        .setIncarnation(saved.getIncarnation())
        .setNonce(saved.getNonce())
        .setOutdatedReason(saved.getOutdatedReason())
        .setStaleCause(saved.getStaleCause())
        .build();
  }

  void committed() {
    changed = false;
    outbox.release();
  }

  private void load(NodeContext<?, ?> context, long now) throws Store.StoreException {
    BufferedStore store = context.store();
    SavedPeer.Builder found = SavedPeer.newBuilder();
    store.read(
        StoreKey.PEER.key(name),
        SavedPeer.parser(),
        (key, saved) -> {
          received = SequenceSet.of(saved.getReceived(), saved.getReceivedAbove());
          if (comesInOrder && received.highest() != received.upTo()) {
            throw new MalformedException(
                "the channel from " + name + " was created as non-FIFO, but is FIFO now");
          }
          found.mergeFrom(saved);
        });
    receivedDigest = found.getReceivedDigest();
    missedDecision = found.getMissedDecision();
    staleReport = StaleReport.of(found);
    if (found.getIncarnation() > 0) {
      incarnation = new Incarnation(found.getIncarnation(), found.getNonce());
    }
    outbox.load(
        store,
        found.getAcknowledged(),
        found.getAcknowledgedDigest(),
        now,
        context.config().messageDelay());
    if (outbox.last() != found.getSent()) {
      throw new Store.StoreException(
          "the log to %s ends at entry %d but should end at entry %d"
              .formatted(name, outbox.last(), found.getSent()));
    }
  }

  public SequenceSet received() {
    return received;
  }

  long receivedDigest() {
    return receivedDigest;
  }

  /** Returns whether the channel from the peer is FIFO. */
  public boolean comesInOrder() {
    return comesInOrder;
  }

  /** Returns whether an entry with this number may arrive now. Duplicates may always arrive. */
  public boolean awaits(long number) {
    return number > 0 && number - received.upTo() <= (comesInOrder ? 1 : SequenceSet.SPAN);
  }

  /** Marks an entry as received. That is committed together with the entry's effect. */
  public void receive(Mail.Numbered numbered) {
    long number = numbered.entry().getNumber();
    check(
        awaits(number) && !received.contains(number),
        "each entry is applied once, and in order if the channel is FIFO");
    received.add(number);
    receivedDigest += numbered.digest();
    changed = true;
    link.backoff().resetPause();
  }

  /**
   * Schedules an acknowledgement. Messages are acknowledged at once, because the sender may be
   * waiting for room in its channel.
   */
  public void oweAcknowledgement(Entry entry, long now) {
    long delay =
        switch (entry.getContentCase()) {
          case MESSAGE -> 0;
          // A sender leaves us out of snapshots if we owe it too many acknowledgements (see
          // isLagging), so we stop delaying them long before that.
          case MARKER ->
              ++owedMarkers < MAX_CONTROL_ENTRIES / 10 ? MARKER_ACKNOWLEDGEMENT_DELAY : 0;
          default -> ACKNOWLEDGEMENT_DELAY;
        };
    acknowledgeBy(now + delay);
  }

  /** Makes sure that an acknowledgement leaves by this time. */
  public void acknowledgeBy(long deadline) {
    acknowledgeBy = Math.min(acknowledgeBy, deadline);
  }

  boolean isOwedAcknowledgement() {
    return acknowledgeBy != NEVER;
  }

  /**
   * Sends an entry after the next commit, but outside the log, so that it doesn't wait for a
   * backlog. The entry is lost unless the current connection lasts.
   */
  public void sendUnlogged(Entry.Builder entry) {
    if (link.isConnected()) {
      unlogged.add(Frame.newBuilder().setEntry(entry).build().toByteArray());
    }
  }

  /** Returns when there is something to send. */
  long dueAt() {
    return isConnected() ? nextTransmission() : NEVER;
  }

  private long nextTransmission() {
    return !unlogged.isEmpty() ? AT_ONCE : Math.min(acknowledgeBy, outbox.nextDue());
  }

  /**
   * Sends the acknowledgement and the entries that are due. Call this only after a commit. {@code
   * ownStopReason} says why this process accepts no more messages from the peer; empty if it does.
   */
  public void transmit(long now, String ownStopReason) {
    Session session = link.session();
    boolean hasStopped = !ownStopReason.isEmpty();
    if (hasStopped != hasReportedStop) {
      acknowledgeBy(now); // The peer refuses snapshots while we accept no messages.
    }
    if (session == null || nextTransmission() > now) {
      return;
    }
    check(!changed, "only committed entries are acknowledged");
    List<byte[]> frames = new ArrayList<>();
    if (isOwedAcknowledgement()) {
      int distance = pressure.distanceToReport(now);
      frames.add(Session.acknowledgement(received, ownStopReason, distance));
      acknowledgeBy = distance > 0 ? now + BackPressure.REPEAT_INTERVAL : NEVER;
      owedMarkers = 0;
      hasReportedStop = hasStopped;
    }
    frames.addAll(unlogged);
    unlogged.clear();
    outbox.transmit(now, frames);
    session.send(frames);
  }

  /** Closes the connection, and returns whether there was one. */
  public boolean disconnect() {
    return link.disconnect();
  }

  /** Returns whether the peer has missed so much that it is left out of new snapshots. */
  public boolean isLagging() {
    return outbox.count(Outbox.Kind.CONTROL) > MAX_CONTROL_ENTRIES;
  }

  public long missedDecision() {
    return missedDecision;
  }

  public void missesDecision(long number) {
    missedDecision = number;
    changed = true;
  }

  public @Nullable Incarnation incarnation() {
    return incarnation;
  }

  /** Returns whether the peer was added to the running system, and has never been connected. */
  public boolean isJoining() {
    return isAdded && incarnation == null;
  }

  List<String> processes() {
    return processes;
  }

  void setProcesses(List<String> names) {
    processes = names;
  }

  /**
   * Arranges to tell a joining node that our snapshots up to {@code lastSnapshot} are decided. It
   * has seen none of them, so it would otherwise reject our next snapshot, whose number is too far
   * ahead.
   */
  public void missesEarlierDecisions(long lastSnapshot) {
    if (isJoining() && outbox.last() == 0) {
      missesDecision(lastSnapshot);
    }
  }

  /** Returns whether this hello comes from another process than the one that was last connected. */
  boolean isOtherThan(Hello hello) {
    return incarnation != null && incarnation.nonce() != hello.getNonce();
  }

  /**
   * Continues on a new connection. {@code receivedByPeer} contains the numbers of the entries that
   * the peer has received from this process.
   */
  void resumeWith(Incarnation current, SequenceSet receivedByPeer) {
    changed |= !current.equals(incarnation);
    incarnation = current;
    unlogged.clear();
    hasReportedStop = false;
    pressure.reported(Acknowledgement.getDefaultInstance(), 0);
    outbox.resume(receivedByPeer);
  }

  /**
   * Returns the peer's report that this process's store is stale; {@code null} if there is none.
   */
  @Nullable StaleReport staleReport() {
    return staleReport;
  }

  void setStaleReport(@Nullable StaleReport report) {
    changed |= !Objects.equals(report, staleReport);
    staleReport = report;
  }

  void checkInvariants(SnapshotMachine<?> machine) {
    outbox.checkInvariants();
    check(!comesInOrder || received.highest() == received.upTo(), "a FIFO channel has no gaps");
    long sent = machine.sentTo(index);
    check(
        outbox.count(Outbox.Kind.MESSAGE) <= sent && sent <= outbox.last(),
        "the machine counts the messages in the log");
    check(
        machine.receivedFrom(index) <= received.count(),
        "the machine counts only received messages");
  }
}
