package cutline.runtime.channel;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import cutline.runtime.wire.Acknowledgement;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connection to another process. Converts incoming frames to {@link Mail} for this process. */
public final class Session implements Transport.Receiver {

  /**
   * Reading pauses while more than this many bytes of entries are waiting to be handled. The
   * sender's whole window fits, so acknowledgements and restores get through, however slow the
   * application is.
   */
  public static final int MAX_UNHANDLED =
      Outbox.WINDOW_BYTES + Outbox.WINDOW * ReadThrottle.weight(0) + 2 * Connection.MAX_FRAME;

  /** Lets the process start on the first entries while more are being decoded. */
  private static final int MAX_ENTRIES_PER_MAIL = 256;

  private static final List<byte[]> HEARTBEAT =
      List.of(Frame.newBuilder().setPulse(true).build().toByteArray());

  private final Connection connection;
  private final Mailbox mailbox;
  private final ReadThrottle unhandled;

  /** Whether the other side's hello has arrived. */
  private boolean greeted;

  /** Whether our own hello has been sent. The watchdog's thread reads this. */
  private volatile boolean hasSaidHello;

  private boolean refused;
  // What has arrived since the last batchEnd.
  private List<Mail.Numbered> entries = new ArrayList<>();
  private SequenceSet acknowledged = new SequenceSet(0);
  private @Nullable Acknowledgement last;

  /** The peer that this process has connected to; {@code null} if the peer made the connection. */
  private final @Nullable String dialed;

  private final boolean isProbe;

  public Session(Connection connection, Mailbox mailbox, @Nullable String dialed, boolean isProbe) {
    this.isProbe = isProbe;
    this.connection = connection;
    this.mailbox = mailbox;
    this.unhandled = new ReadThrottle(connection, MAX_UNHANDLED);
    this.dialed = dialed;
  }

  @Nullable String dialed() {
    return dialed;
  }

  /**
   * Returns whether this connection carries a probe of the {@link StartupCheck}, and no channel.
   */
  public boolean isProbe() {
    return isProbe;
  }

  @Override
  public void received(byte[] frame) throws MalformedException {
    Frame parsed = WireMessages.parse(frame);
    if (parsed.hasPulse() && mailbox.heartbeats().isOn()) {
      return; // A heartbeat. The peer's watchdog sends these, so they may come at any time.
    } else if (refused) {
      throw new MalformedException("a frame after a refusal");
    }
    switch (parsed.getKindCase()) {
      case HELLO -> {
        if (greeted) {
          throw new MalformedException("a second hello");
        }
        greeted = true;
        if (parsed.getHello().getPulse() && mailbox.heartbeats().isOn()) {
          mailbox.heartbeats().add(this);
        }
        mailbox.post(new Mail.Greeted(this, parsed.getHello()));
      }
      case REFUSAL -> {
        refused = true;
        mailbox.post(new Mail.Refused(this, parsed.getRefusal()));
      }
      case ENTRY -> {
        requireGreeted();
        entries.add(new Mail.Numbered(parsed.getEntry(), LogDigest.of(frame), frame.length));
        if (entries.size() == MAX_ENTRIES_PER_MAIL) {
          batchEnd();
        }
      }
      case ACKNOWLEDGEMENT -> {
        requireGreeted();
        Acknowledgement more = parsed.getAcknowledgement();
        last = more;
        acknowledged.addAll(SequenceSet.of(more.getReceived(), more.getReceivedAbove()));
      }
      case CONTROL ->
          throw new MalformedException(
              "a process sent a frame that only control connections may carry");
      case PULSE, KIND_NOT_SET -> throw new MalformedException("a frame of an unknown kind");
    }
  }

  private void requireGreeted() throws MalformedException {
    if (!greeted) {
      throw new MalformedException("an entry or acknowledgement before the hello");
    }
  }

  @Override
  public void batchEnd() {
    if (entries.isEmpty() && last == null) {
      return;
    }

    unhandled.add(weight(entries));
    mailbox.post(new Mail.Arrived(this, entries, acknowledged, last));
    last = null;
    entries = new ArrayList<>();
    acknowledged = new SequenceSet(0);
  }

  @Override
  public void closed() {
    mailbox.heartbeats().remove(this);
    mailbox.post(new Mail.Closed(this));
  }

  /**
   * Frees an entry's share of {@link #MAX_UNHANDLED}. Call this once for each entry that has
   * arrived.
   */
  public void handled(Mail.Numbered entry) {
    unhandled.remove(ReadThrottle.weight(entry.bytes()));
  }

  private static int weight(List<Mail.Numbered> entries) {
    int weight = 0;
    for (Mail.Numbered entry : entries) {
      weight += ReadThrottle.weight(entry.bytes());
    }
    return weight;
  }

  public void greet(Hello hello) {
    Hello.Builder whole = hello.toBuilder().setPulse(mailbox.heartbeats().isOn());
    connection.send(List.of(Frame.newBuilder().setHello(whole).build().toByteArray()));
    hasSaidHello = true;
  }

  boolean hasSaidHello() {
    return hasSaidHello;
  }

  void heartbeat() {
    connection.send(HEARTBEAT);
  }

  long reads() {
    return connection.reads();
  }

  public void refuse(Refusal refusal) {
    connection.send(List.of(Frame.newBuilder().setRefusal(refusal).build().toByteArray()));
    connection.close();
  }

  public void send(List<byte[]> frames) {
    connection.send(frames);
  }

  public static byte[] acknowledgement(SequenceSet received, String stopReason, int distance) {
    return Frame.newBuilder()
        .setAcknowledgement(
            Acknowledgement.newBuilder()
                .setReceived(received.upTo())
                .setReceivedAbove(received.above())
                .setStopReason(stopReason)
                .setFullChannelDistance(distance))
        .build()
        .toByteArray();
  }

  public void close() {
    connection.close();
  }

  public String remote() {
    return connection.remote();
  }
}
