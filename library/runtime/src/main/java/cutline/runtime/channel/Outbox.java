package cutline.runtime.channel;

import static cutline.runtime.Invariant.check;
import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.ChannelOrder;
import cutline.runtime.ChannelLimits;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.store.Store;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The sending end of a channel: a numbered, durable log. An entry stays in the log until the
 * receiver has acknowledged it. On every new connection, all entries that the receiver lacks are
 * sent again.
 *
 * <p>Only the oldest entries are in memory. The others are read from the store as acknowledgements
 * make room.
 *
 * <p>On a FIFO channel, a delayed message also delays everything after it, so a marker never
 * overtakes a message.
 */
public final class Outbox {

  public enum Kind {
    MESSAGE,
    REPORT,
    /** Markers, decisions, and all other entries that are neither messages nor reports. */
    CONTROL;

    static Kind of(Entry entry) {
      return entry.hasMessage() ? MESSAGE : entry.hasReport() ? REPORT : CONTROL;
    }
  }

  private static final long MAX_HELD_BYTES = 16 * 1024 * 1024;

  /** How many entries may be sent before the first of them is acknowledged. */
  public static final int WINDOW = SequenceSet.SPAN;

  static final int WINDOW_BYTES = 4 * 1024 * 1024;

  private static final class Amount {
    private long count;
    private long bytes;
  }

  private record Range(long first, long last) {}

  private static final Comparator<OutboxEntry> FIRST_DUE =
      Comparator.comparingLong(OutboxEntry::due).thenComparingLong(OutboxEntry::number);

  private final OutboxChunks chunks;
  private final ChannelLimits limits;
  private final boolean isFifo;

  // Positions in the log, in ascending order; see checkPositions.
  /** The entries that the receiver has committed. */
  private SequenceSet acknowledged = new SequenceSet(0);

  /** The acknowledged entries, and those that were sent on the current connection. */
  private SequenceSet transmitted = new SequenceSet(0);

  /** The last entry that is ready in memory. Later committed entries are only in the store. */
  private long loaded;

  /** The last entry that is durable. */
  private long committed;

  /** The last entry that has been appended. */
  private long last;

  /** The entries after {@link #committed}. */
  private List<OutboxEntry> fresh = new ArrayList<>();

  /** The entries after {@link #acknowledged}, up to {@link #loaded}. */
  private final Deque<OutboxEntry> held = new ArrayDeque<>();

  private long heldBytes;

  // Each held entry that hasn't been sent on the current connection is in exactly one of the next
  // three queues.

  /** Durable entries that must wait until earlier ones are acknowledged; see {@link #WINDOW}. */
  private final Queue<OutboxEntry> beyond = new ArrayDeque<>();

  /** Entries that can be sent, in ascending order of both their numbers and their due times. */
  private final Deque<OutboxEntry> next = new ArrayDeque<>();

  /** Entries that are due before an entry with a lower number. Always empty on a FIFO channel. */
  private final Queue<OutboxEntry> earlier = new PriorityQueue<>(FIRST_DUE);

  /** The unacknowledged entries, whether they are in memory or not. */
  private final Map<Kind, Amount> amounts = new EnumMap<>(Kind.class);

  private long bytesInFlight;
  private int messagesInFlight;

  /** The sum of the {@link LogDigest}s of all entries that have been acknowledged and removed. */
  private long digest;

  /** The chunks up to {@link #loaded} that are still in the store. */
  private final Deque<Range> loadedChunks = new ArrayDeque<>();

  Outbox(String peer, ChannelOrder order, ChannelLimits limits) {
    this.chunks = new OutboxChunks(peer, limits);
    this.limits = limits;
    this.isFifo = order == ChannelOrder.FIFO;
    for (Kind kind : Kind.values()) {
      amounts.put(kind, new Amount());
    }
  }

  public long nextNumber() {
    return last + 1;
  }

  public long last() {
    return last;
  }

  /** Appends a message. The frame must contain the number {@link #nextNumber}. */
  public void append(byte[] frame, long due) {
    append(new OutboxEntry(nextNumber(), frame, due, Kind.MESSAGE));
  }

  public void append(Entry.Builder entry) {
    Entry numbered = entry.setNumber(nextNumber()).build();
    append(OutboxEntry.of(numbered, Frame.newBuilder().setEntry(numbered).build().toByteArray()));
  }

  private void append(OutboxEntry entry) {
    last++;
    fresh.add(entry);
    count(entry, 1);
  }

  /** Removes the last message, because the call that sent it has failed. */
  public void withdraw() {
    check(
        !fresh.isEmpty() && fresh.getLast().kind() == Kind.MESSAGE,
        "only an uncommitted message is withdrawn");
    count(fresh.removeLast(), -1);
    last--;
  }

  private void count(OutboxEntry entry, int sign) {
    Amount amount = amount(entry.kind());
    amount.count += sign;
    amount.bytes += (long) sign * entry.frame().length;
  }

  public long count(Kind kind) {
    return amount(kind).count;
  }

  public long bytes(Kind kind) {
    return amount(kind).bytes;
  }

  private Amount amount(Kind kind) {
    return Objects.requireNonNull(amounts.get(kind));
  }

  public boolean hasRoomForMessage() {
    return !limits.isFull(count(Kind.MESSAGE), bytes(Kind.MESSAGE));
  }

  /**
   * Returns whether a snapshot, which keeps the messages in flight in memory, has room for the
   * backlog.
   */
  public boolean fitsIntoSnapshot() {
    return count(Kind.MESSAGE) <= 2L * limits.backlog()
        && bytes(Kind.MESSAGE) <= 2 * ChannelLimits.BACKLOG_BYTES;
  }

  /**
   * Returns the frames of the unacknowledged messages, except for those that are only in the store.
   */
  public List<byte[]> unacknowledgedMessages() {
    return Stream.concat(held.stream(), fresh.stream())
        .filter(entry -> entry.kind() == Kind.MESSAGE && !acknowledged.contains(entry.number()))
        .map(OutboxEntry::frame)
        .toList();
  }

  public boolean isChanged() {
    return !fresh.isEmpty() || canRefill();
  }

  /**
   * Returns the number of the last entry that may have been sent, even by an earlier incarnation.
   */
  public long loaded() {
    return loaded;
  }

  public void save(BufferedStore store) {
    checkPositions();
    chunks.split(fresh).forEach(chunk -> chunks.write(store, chunk));
  }

  /** Marks all new entries as durable, so that they can be sent. */
  public void release() {
    if (!fresh.isEmpty()) {
      committed = last;
      chunks.split(fresh).forEach(this::holdIfRoom);
      fresh = new ArrayList<>();
    }
  }

  /**
   * Reads entries from the store while there is room in memory. The caller must commit {@link
   * #acknowledged()} before it sends them. Otherwise, a restart could fill its memory with older
   * entries, and load fewer than were sent. The peer's hello would then make our store look stale.
   */
  void refill(BufferedStore store) throws Store.StoreException {
    while (canRefill()) {
      hold(chunks.read(store, loaded + 1));
    }
  }

  private boolean canRefill() {
    return loaded < committed && hasRoomInMemory();
  }

  private boolean hasRoomInMemory() {
    return held.size() < limits.inMemory() && heldBytes < MAX_HELD_BYTES;
  }

  private void holdIfRoom(List<OutboxEntry> chunk) {
    if (chunk.getFirst().number() <= loaded + 1 && hasRoomInMemory()) {
      hold(chunk);
    }
  }

  private void hold(List<OutboxEntry> chunk) {
    loadedChunks.add(new Range(chunk.getFirst().number(), chunk.getLast().number()));
    for (OutboxEntry entry : chunk) {
      if (entry.number() > loaded) {
        loaded++;
        check(entry.number() == loaded, "a log has no gaps");
        held.add(isFifo && !held.isEmpty() ? entry.notBefore(held.getLast().due()) : entry);
        heldBytes += entry.frame().length;
        beyond.add(held.getLast());
      }
    }
    admit();
  }

  boolean hasAcknowledgedChunk() {
    return !loadedChunks.isEmpty() && loadedChunks.getFirst().last() <= acknowledged();
  }

  void deleteAcknowledgedChunks(BufferedStore store) {
    while (hasAcknowledgedChunk()) {
      chunks.delete(store, loadedChunks.removeFirst().first());
    }
  }

  /**
   * Loads the entries that haven't been acknowledged. {@code upTo} is the last acknowledged number,
   * and {@code digestUpTo} is the digest of all entries up to this number.
   */
  public void load(BufferedStore store, long upTo, long digestUpTo, long now, LongSupplier delay)
      throws Store.StoreException {
    acknowledged = new SequenceSet(upTo);
    transmitted = new SequenceSet(upTo);
    last = upTo;
    digest = digestUpTo;
    loaded = upTo;
    chunks.readAll(
        store,
        (key, chunk) -> {
          for (OutboxEntry entry : chunk) {
            if (entry.number() > nextNumber()) {
              throw new MalformedException("entry " + nextNumber() + " is missing");
            }
            if (entry.number() == nextNumber()) {
              last++;
              count(entry, 1);
            }
          }
          chunk.replaceAll(entry ->
              entry.kind() == Kind.MESSAGE && entry.number() > upTo
                  ? entry.notBefore(now + delay.getAsLong())
                  : entry);
          holdIfRoom(chunk);
        });
    committed = last;
  }

  public long acknowledged() {
    return acknowledged.upTo();
  }

  long acknowledgedDigest() {
    return digest;
  }

  /** Returns the digest of the received entries, which must include all acknowledged entries. */
  public long digestOf(SequenceSet received) {
    long sum = digest;
    for (OutboxEntry entry : held) {
      if (entry.number() > received.highest()) {
        break;
      }
      sum += received.contains(entry.number()) ? LogDigest.of(entry.frame()) : 0;
    }
    return sum;
  }

  /** Returns whether the receiver reports gaps on a FIFO channel, which breaks the protocol. */
  public boolean isOutOfOrder(SequenceSet received) {
    return isFifo && received.highest() > received.upTo();
  }

  public boolean canAcknowledge(SequenceSet received) {
    return transmitted.containsAll(received);
  }

  public boolean hasAcknowledgedMoreThan(SequenceSet received) {
    return !received.containsAll(acknowledged);
  }

  /** Drops the received entries from memory, and lets later ones into the {@link #WINDOW}. */
  public void acknowledge(SequenceSet received) {
    check(received.highest() <= loaded, "only entries that may have been sent are acknowledged");
    for (OutboxEntry entry : held) {
      if (entry.number() > received.highest()) {
        break;
      }
      if (received.contains(entry.number()) && !acknowledged.contains(entry.number())) {
        count(entry, -1);
        if (transmitted.contains(entry.number())) {
          bytesInFlight -= entry.frame().length;
          messagesInFlight -= entry.messages();
        }
      }
    }
    acknowledged.addAll(received);
    transmitted.addAll(received);
    while (!held.isEmpty() && held.getFirst().number() <= acknowledged()) {
      OutboxEntry entry = held.removeFirst();
      digest += LogDigest.of(entry.frame());
      heldBytes -= entry.frame().length;
    }
    admit();
    checkPositions();
  }

  /** Starts over on a new connection: queues every entry that the receiver doesn't have. */
  public void resume(SequenceSet received) {
    acknowledge(received);
    transmitted = new SequenceSet(0);
    transmitted.addAll(acknowledged);
    bytesInFlight = 0;
    messagesInFlight = 0;

    next.clear();
    earlier.clear();
    beyond.clear();
    beyond.addAll(held);
    admit();
  }

  /** Queues the entries that now fit into the {@link #WINDOW} for sending. */
  private void admit() {
    while (!beyond.isEmpty() && isWithinWindow(beyond.element())) {
      admit(beyond.remove());
    }
  }

  private boolean isWithinWindow(OutboxEntry entry) {
    return entry.number() <= acknowledged() + WINDOW;
  }

  private void admit(OutboxEntry entry) {
    if (!acknowledged.contains(entry.number())) {
      (next.isEmpty() || next.getLast().due() <= entry.due() ? next : earlier).add(entry);
    }
  }

  /** Returns the queue whose head is due first. */
  private Queue<OutboxEntry> first() {
    OutboxEntry early = earlier.peek();
    OutboxEntry late = next.peek();
    return early != null && (late == null || FIRST_DUE.compare(early, late) < 0) ? earlier : next;
  }

  /**
   * Returns when the next entry may be sent; {@code NEVER} if there is none, or the window is full.
   */
  long nextDue() {
    OutboxEntry first = first().peek();
    return first == null || bytesInFlight >= WINDOW_BYTES ? NEVER : first.due();
  }

  /** Adds the frames that are due to {@code into}, and counts them as sent. */
  public void transmit(long now, List<byte[]> into) {
    while (nextDue() <= now) {
      OutboxEntry entry = first().remove();
      check(entry.number() <= committed, "only durable entries are sent");
      check(
          isFifo ? entry.number() == transmitted.upTo() + 1 : !transmitted.contains(entry.number()),
          "a connection carries each entry once, and in order if the channel is FIFO");
      bytesInFlight += entry.frame().length;

      messagesInFlight += entry.messages();
      transmitted.add(entry.number());
      into.add(entry.frame());
    }
  }

  /**
   * Returns how many messages have been sent but not acknowledged, plus the entries that aren't
   * durable yet.
   */
  public int inTransit() {
    return messagesInFlight + fresh.size();
  }

  private void checkPositions() {
    check(
        acknowledged.upTo() <= transmitted.upTo()
            && transmitted.highest() <= loaded
            && loaded <= committed,
        "acknowledged <= transmitted <= loaded <= committed");
    check(held.size() == loaded - acknowledged(), "an entry is held until it is acknowledged");
    check(fresh.size() == last - committed, "every new entry is in the next commit");
  }

  void checkInvariants() {
    checkPositions();
    check(transmitted.containsAll(acknowledged), "acknowledged entries count as transmitted");
    check(
        count(Kind.MESSAGE) + count(Kind.REPORT) + count(Kind.CONTROL)
            == last - acknowledged.count(),
        "the backlog counts the unacknowledged entries");
    checkHeld();
    checkQueues();
  }

  private void checkHeld() {
    long number = acknowledged();
    long bytes = 0;
    long sentBytes = 0;
    int sentMessages = 0;
    for (OutboxEntry entry : held) {
      number++;
      check(entry.number() == number, "the held entries are consecutive");
      bytes += entry.frame().length;
      if (transmitted.contains(number) && !acknowledged.contains(number)) {
        sentBytes += entry.frame().length;
        sentMessages += entry.messages();
      }
    }
    check(bytes == heldBytes, "the size of the held entries is exact");
    check(
        sentBytes == bytesInFlight && sentMessages == messagesInFlight,
        "the window counts the entries in flight");
  }

  private void checkQueues() {
    BitSet queued = new BitSet();
    for (Queue<OutboxEntry> queue : List.of(beyond, next, earlier)) {
      for (OutboxEntry entry : queue) {
        int offset = (int) (entry.number() - acknowledged());
        check(
            !transmitted.contains(entry.number()) && !queued.get(offset),
            "no entry is queued twice");
        queued.set(offset);
      }
    }
    check(queued.cardinality() == loaded - transmitted.count(), "every unsent entry is queued");
    check(
        beyond.isEmpty() || !isWithinWindow(beyond.element()),
        "only a full window holds entries back");
    check(!isFifo || earlier.isEmpty(), "nothing overtakes on a FIFO channel");
  }
}
