package cutline.runtime.channel;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import cutline.core.ChannelOrder;
import cutline.runtime.MalformedException;
import cutline.runtime.Store;
import cutline.runtime.saved.SavedEntries;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * The sending end of a channel: a numbered, durable log. An entry stays in the log until the
 * receiver has acknowledged it. On every new connection, all entries that the receiver lacks are
 * sent again.
 *
 * <p>On a FIFO channel, a delayed message also delays everything after it, so a marker never
 * overtakes a message.
 */
public final class Outbox {

  public static final String ENTRIES = "entries ";

  public enum Kind {
    MESSAGE,
    REPORT,
    /** Markers, decisions, and all other entries that are neither messages nor reports. */
    CONTROL;

    static Kind of(Entry entry) {
      return entry.hasMessage() ? MESSAGE : entry.hasReport() ? REPORT : CONTROL;
    }
  }

  /** If this many messages are unacknowledged, the application can send only replies. */
  public static final int MAX_MESSAGES = 65_536;

  static final long MAX_MESSAGE_BYTES = 64 * 1024 * 1024;

  /** How many entries may be sent before the first of them is acknowledged. */
  public static final int WINDOW = Cursor.SPAN;

  static final int WINDOW_BYTES = 16 * 1024 * 1024;

  @SuppressWarnings("ArrayRecordComponent") // Safe because these records are never compared.
  private record Held(long number, byte[] frame, long due, Kind kind) {
    int messages() {
      return kind == Kind.MESSAGE ? 1 : 0;
    }
  }

  private static final class Amount {
    private int count;
    private long bytes;
  }

  /** The first and the last number of the entries that one commit stored under the same key. */
  private record Chunk(long first, long last) {}

  private static final Comparator<Held> FIRST_DUE =
      Comparator.comparingLong(Held::due).thenComparingLong(Held::number);

  private final String key;
  private final boolean isFifo;

  // Invariant: acknowledged ≤ transmitted ≤ committed ≤ last.
  private Cursor acknowledged = new Cursor(0);
  private Cursor transmitted = new Cursor(0);
  private long committed;
  private long last;

  private final Deque<Held> held = new ArrayDeque<>();

  // Each entry that hasn't been sent on the current connection is in exactly one of the next four
  // queues.

  /** Entries that aren't durable yet. */
  private final Deque<Held> fresh = new ArrayDeque<>();

  /** Durable entries that must wait until earlier ones are acknowledged; see {@link #WINDOW}. */
  private final Queue<Held> beyond = new ArrayDeque<>();

  /** Entries that can be sent, in ascending order of both their numbers and their due times. */
  private final Deque<Held> next = new ArrayDeque<>();

  /** Entries that are due before an entry with a lower number. Always empty on a FIFO channel. */
  private final Queue<Held> earlier = new PriorityQueue<>(FIRST_DUE);

  private final Map<Kind, Amount> amounts = new EnumMap<>(Kind.class);
  long bytesInFlight;
  private int messagesInFlight;
  private int freshMessages;

  /** The sum of the {@link Digest}s of all entries that have been acknowledged and removed. */
  private long digest;

  private final Deque<Chunk> chunks = new ArrayDeque<>();

  Outbox(String peer, ChannelOrder order) {
    this.key = ENTRIES + peer + " ";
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
    append(frame, due, Kind.MESSAGE);
  }

  public void append(Entry.Builder entry) {
    Entry numbered = entry.setNumber(nextNumber()).build();
    append(
        Frame.newBuilder().setEntry(numbered).build().toByteArray(),
        Long.MIN_VALUE,
        Kind.of(numbered));
  }

  private void append(byte[] frame, long due, Kind kind) {
    long notBefore = isFifo && !held.isEmpty() ? held.getLast().due() : Long.MIN_VALUE;
    Held entry = new Held(++last, frame, Math.max(due, notBefore), kind);
    held.add(entry);
    fresh.add(entry);
    freshMessages += entry.messages();
    count(entry, 1);
  }

  /** Removes the last entry, which must not have been committed yet. */
  public void withdraw() {
    count(held.removeLast(), -1);
    freshMessages -= fresh.removeLast().messages();
    last--;
  }

  private void count(Held entry, int sign) {
    Amount amount = amount(entry.kind());
    amount.count += sign;
    amount.bytes += (long) sign * entry.frame().length;
  }

  public int count(Kind kind) {
    return amount(kind).count;
  }

  public long bytes(Kind kind) {
    return amount(kind).bytes;
  }

  private Amount amount(Kind kind) {
    return Objects.requireNonNull(amounts.get(kind));
  }

  public boolean hasRoomForMessage() {
    return count(Kind.MESSAGE) < MAX_MESSAGES && bytes(Kind.MESSAGE) < MAX_MESSAGE_BYTES;
  }

  /** Checked before a message is accepted, so that the application can always send a reply. */
  boolean hasRoomForAnswer() {
    return count(Kind.MESSAGE) < 2 * MAX_MESSAGES && bytes(Kind.MESSAGE) < 2 * MAX_MESSAGE_BYTES;
  }

  public List<byte[]> unacknowledgedMessages() {
    return held.stream()
        .filter(entry -> entry.kind() == Kind.MESSAGE && !acknowledged.contains(entry.number()))
        .map(Held::frame)
        .toList();
  }

  public boolean isChanged() {
    return !fresh.isEmpty();
  }

  public long committed() {
    return committed;
  }

  public void save(Journal journal) {
    if (!fresh.isEmpty()) {
      SavedEntries.Builder entries = SavedEntries.newBuilder();
      fresh.forEach(entry -> entries.addFrames(UnsafeByteOperations.unsafeWrap(entry.frame())));
      journal.put(key(committed + 1), entries.build());
    }
  }

  /** Marks all new entries as durable, so that they can be sent. */
  public void release() {
    if (!fresh.isEmpty()) {
      chunks.add(new Chunk(committed + 1, last));
      committed = last;
      freshMessages = 0;
      admit();
      // New entries usually fit into the window, so they needn't go through the queue `beyond`.
      while (!fresh.isEmpty()) {
        Held entry = fresh.remove();
        if (beyond.isEmpty() && isWithinWindow(entry)) {
          admit(entry);
        } else {
          beyond.add(entry);
        }
      }
    }
  }

  boolean hasAcknowledgedChunk() {
    return !chunks.isEmpty() && chunks.getFirst().last() <= acknowledged();
  }

  void deleteAcknowledgedChunks(Journal journal) {
    while (hasAcknowledgedChunk()) {
      journal.delete(key(chunks.removeFirst().first()));
    }
  }

  private String key(long first) {
    return key + Journal.padded(first, 19);
  }

  /**
   * Loads the entries that haven't been acknowledged. {@code upTo} is the last acknowledged number,
   * and {@code digestUpTo} is the digest of all entries up to this number.
   */
  public void load(Journal journal, long upTo, long digestUpTo, long now, LongSupplier delay)
      throws Store.StoreException {
    acknowledged = new Cursor(upTo);
    transmitted = new Cursor(upTo);
    last = upTo;
    digest = digestUpTo;
    journal.scan(
        key,
        SavedEntries.parser(),
        (key, saved) -> {
          long first = 0;
          for (ByteString bytes : saved.getFramesList()) {
            byte[] frame = bytes.toByteArray();
            Entry entry = Wire.parse(frame).getEntry();
            first = first == 0 ? entry.getNumber() : first;
            if (entry.getNumber() > nextNumber()) {
              throw new MalformedException("entry " + nextNumber() + " is missing");
            }
            if (entry.getNumber() == nextNumber()) {
              append(frame, now + (entry.hasMessage() ? delay.getAsLong() : 0), Kind.of(entry));
            }
          }
          chunks.add(new Chunk(first, first + saved.getFramesCount() - 1));
        });
    committed = last;
    freshMessages = 0;
    beyond.addAll(fresh);
    fresh.clear();
    admit();
  }

  public long acknowledged() {
    return acknowledged.upTo();
  }

  long acknowledgedDigest() {
    return digest;
  }

  /** Returns the digest of the received entries, which must include all acknowledged entries. */
  public long digestOf(Cursor received) {
    long sum = digest;
    for (Held entry : held) {
      if (entry.number() > received.highest()) {
        break;
      }
      sum += received.contains(entry.number()) ? Digest.of(entry.frame()) : 0;
    }
    return sum;
  }

  public boolean isOutOfOrder(Cursor received) {
    return isFifo && received.highest() > received.upTo();
  }

  public boolean canAcknowledge(Cursor received) {
    return transmitted.containsAll(received);
  }

  public boolean hasAcknowledgedMoreThan(Cursor received) {
    return !received.containsAll(acknowledged);
  }

  public void acknowledge(Cursor received) {
    for (Held entry : held) {
      if (entry.number() > received.highest()) {
        break;
      }
      if (received.contains(entry.number())
          && !acknowledged.contains(entry.number())
          && transmitted.contains(entry.number())) {
        bytesInFlight -= entry.frame().length;
        messagesInFlight -= entry.messages();
      }
    }
    acknowledged.addAll(received);
    transmitted.addAll(received);
    while (!held.isEmpty() && held.getFirst().number() <= acknowledged()) {
      Held entry = held.removeFirst();
      digest += Digest.of(entry.frame());
      count(entry, -1);
    }
    admit();
  }

  public void resume(Cursor received) {
    acknowledge(received);
    transmitted = new Cursor(0);
    transmitted.addAll(acknowledged);
    bytesInFlight = 0;
    messagesInFlight = 0;
    next.clear();
    earlier.clear();
    beyond.clear();
    held.stream().filter(entry -> entry.number() <= committed).forEach(beyond::add);
    admit();
  }

  private void admit() {
    while (!beyond.isEmpty() && isWithinWindow(beyond.element())) {
      admit(beyond.remove());
    }
  }

  private boolean isWithinWindow(Held entry) {
    return entry.number() <= acknowledged() + WINDOW;
  }

  private void admit(Held entry) {
    if (!acknowledged.contains(entry.number())) {
      (next.isEmpty() || next.getLast().due() <= entry.due() ? next : earlier).add(entry);
    }
  }

  private Queue<Held> first() {
    Held early = earlier.peek();
    Held late = next.peek();
    return early != null && (late == null || FIRST_DUE.compare(early, late) < 0) ? earlier : next;
  }

  long nextDue() {
    Held first = first().peek();
    return first == null || bytesInFlight >= WINDOW_BYTES ? Long.MAX_VALUE : first.due();
  }

  public void transmit(long now, List<byte[]> into) {
    while (nextDue() <= now) {
      Held entry = first().remove();
      bytesInFlight += entry.frame().length;
      messagesInFlight += entry.messages();
      transmitted.add(entry.number());
      into.add(entry.frame());
    }
  }

  /**
   * Returns how many messages have been sent but not acknowledged, plus the new messages that
   * aren't durable yet.
   */
  public int unacknowledged() {
    return messagesInFlight + freshMessages;
  }
}
