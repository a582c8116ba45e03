package cutline.runtime.node;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.runtime.channel.Outbox;
import cutline.runtime.channel.SequenceSet;
import cutline.runtime.channel.WireMessages;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Purse.Coins;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.wire.Acknowledgement;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.KnownStart;
import cutline.runtime.wire.Marker;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.Report;
import cutline.runtime.wire.ReportFragment;
import cutline.runtime.wire.RestoreAbort;
import cutline.runtime.wire.RestorePrepare;
import cutline.runtime.wire.RestoreVote;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A connection between a {@link NodeUnderTest} and a peer that the test plays. */
final class PlayedPeer implements Connection {

  /** The tag of all snapshots, because it is also the nonce of a {@link NodeUnderTest}. */
  static final int TAG = 1;

  private final NodeUnderTest under;
  private final String name;
  private final Transport.Receiver receiver;
  private final List<Frame> heard = new ArrayList<>();
  private boolean closed;

  private PlayedPeer(NodeUnderTest under, String name, boolean dials) {
    this.under = under;
    this.name = name;
    this.receiver = dials ? under.endpoint.accepted(this) : under.takeDial(name).connected(this);
  }

  /** Returns a peer that has dialed the engine, but hasn't sent anything yet. */
  static PlayedPeer dials(NodeUnderTest under, String name) {
    return new PlayedPeer(under, name, true);
  }

  /** Returns a peer that the engine has dialed. The engine notices in its next step. */
  static PlayedPeer dialed(NodeUnderTest under, String name) {
    return new PlayedPeer(under, name, false);
  }

  /** Returns a peer that the engine has dialed, and that hasn't sent anything yet. */
  static PlayedPeer accepts(NodeUnderTest under, String name) {
    PlayedPeer peer = dialed(under, name);
    under.step();
    return peer;
  }

  /** Connects a peer to the engine for the first time, and completes the handshake. */
  static PlayedPeer connected(NodeUnderTest under, String name) {
    if (under.isDialing(name) && under.name.compareTo(name) < 0) {
      PlayedPeer peer = accepts(under, name);
      return peer.says(peer.hello());
    }
    PlayedPeer peer = dials(under, name);
    return peer.says(peer.hello()).says(acknowledgement(0));
  }

  /** Answers the engine's call as a peer that has sent this many entries, and received none. */
  static PlayedPeer reconnected(NodeUnderTest under, String name, long sent) {
    PlayedPeer peer = accepts(under, name);
    return peer.says(hello(peer.greeting().setSent(sent)));
  }

  /** Delivers the frames together, and lets the engine handle them. */
  PlayedPeer says(Frame... frames) {
    arrive(frames);
    under.step();
    return this;
  }

  /** Delivers the frames together. The engine handles them in its next step. */
  void arrive(Frame... frames) {
    try {
      for (Frame frame : frames) {
        receiver.received(known(frame).toByteArray());
      }
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
    receiver.batchEnd();
  }

  /**
   * If a hello lacks the digest of the entries that the peer has received, adds the correct digest,
   * so that most tests don't have to compute one.
   */
  private Frame known(Frame frame) throws MalformedException {
    Hello hello = frame.getHello();
    if (hello.getReceivedDigest() != 0
        || (hello.getReceived() == 0 && hello.getReceivedAbove().isEmpty())
        || hello.getReceivedAbove().size() > SequenceSet.SPAN / Byte.SIZE) {
      return frame;
    }
    Outbox outbox = under.outbox(name);
    SequenceSet received = SequenceSet.of(hello.getReceived(), hello.getReceivedAbove());
    return received.upTo() < outbox.acknowledged() || received.highest() > outbox.last()
        ? frame
        : hello(hello.toBuilder().setReceivedDigest(outbox.digestOf(received)));
  }

  Hello.Builder greeting() {
    return Hello.newBuilder()
        .setSystem("bank")
        .setFrom(name)
        .setTo(under.name)
        .setIncarnation(1)
        .setKnown(KnownStart.getDefaultInstance())
        .setNonce(name.hashCode());
  }

  Frame hello() {
    return hello(greeting());
  }

  static Frame hello(Hello.Builder hello) {
    return Frame.newBuilder().setHello(hello).build();
  }

  static Frame coins(long number, long messageNumber, int amount) {
    byte[] bytes = new PurseCodec(0).encodeMessage(new Coins(messageNumber, amount, 0));
    return entry(Entry.newBuilder().setNumber(number).setMessage(ByteString.copyFrom(bytes)));
  }

  static Frame marker(long number, SnapshotId id, long messagesBefore) {
    return entry(
        Entry.newBuilder()
            .setNumber(number)
            .setMarker(
                Marker.newBuilder()
                    .setSnapshot(SnapshotIds.encode(id))
                    .setMessagesBefore(messagesBefore)));
  }

  static Frame decision(long number, SnapshotId id) {
    return entry(
        Entry.newBuilder()
            .setNumber(number)
            .setDecision(
                Decision.newBuilder()
                    .setTag(TAG)
                    .setSnapshot(SnapshotIds.encode(id))
                    .setStatus(Decision.Status.COMPLETE)));
  }

  static Frame prepare(long number, String attempt, long epoch, SnapshotId id) {
    return entry(
        Entry.newBuilder()
            .setNumber(number)
            .setRestorePrepare(
                RestorePrepare.newBuilder()
                    .setTag(TAG)
                    .setAttempt(attempt)
                    .setEpoch(epoch)
                    .setSnapshot(SnapshotIds.encode(id))));
  }

  /**
   * Returns a member's vote on a restore. {@code reason} says why the member isn't ready. If the
   * member is ready, {@code reason} is empty.
   */
  static Frame vote(long number, String attempt, String reason) {
    return entry(
        Entry.newBuilder()
            .setNumber(number)
            .setRestoreVote(RestoreVote.newBuilder().setAttempt(attempt).setReason(reason)));
  }

  static Frame abort(long number, String attempt) {
    return entry(
        Entry.newBuilder()
            .setNumber(number)
            .setRestoreAbort(RestoreAbort.newBuilder().setAttempt(attempt)));
  }

  static Frame report(long number, SnapshotId id, Report report) {
    return fragment(number, id, 0, 1, report.toByteArray());
  }

  static Frame fragment(long number, SnapshotId id, int fragment, int fragments, byte[] data) {
    return entry(
        Entry.newBuilder()
            .setNumber(number)
            .setReport(
                ReportFragment.newBuilder()
                    .setSnapshot(SnapshotIds.encode(id))
                    .setFragment(fragment)
                    .setFragments(fragments)
                    .setData(ByteString.copyFrom(data))));
  }

  static Frame entry(Entry.Builder entry) {
    return Frame.newBuilder().setEntry(entry).build();
  }

  static Frame acknowledgement(long received) {
    return Frame.newBuilder()
        .setAcknowledgement(Acknowledgement.newBuilder().setReceived(received))
        .build();
  }

  static Frame acknowledgement(Acknowledgement.Builder acknowledgement) {
    return Frame.newBuilder().setAcknowledgement(acknowledgement).build();
  }

  static Frame refusal(Refusal.Code code, String reason) {
    return Frame.newBuilder()
        .setRefusal(Refusal.newBuilder().setCode(code).setReason(reason))
        .build();
  }

  List<Frame> heard() {
    return heard;
  }

  List<Entry> entries() {
    return heard.stream().filter(Frame::hasEntry).map(Frame::getEntry).toList();
  }

  List<Long> numbers() {
    return entries().stream().map(Entry::getNumber).toList();
  }

  List<Long> acknowledgements() {
    return heard.stream()
        .filter(Frame::hasAcknowledgement)
        .map(frame -> frame.getAcknowledgement().getReceived())
        .filter(received -> received > 0)
        .toList();
  }

  Acknowledgement lastAcknowledgement() {
    return heard.stream().filter(Frame::hasAcknowledgement).toList().getLast().getAcknowledgement();
  }

  Optional<Hello> helloHeard() {
    return heard.stream().filter(Frame::hasHello).map(Frame::getHello).findFirst();
  }

  Optional<Refusal> refusalHeard() {
    return heard.stream().filter(Frame::hasRefusal).map(Frame::getRefusal).findFirst();
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void send(List<byte[]> frames) {
    for (byte[] frame : frames) {
      try {
        heard.add(WireMessages.parse(frame));
      } catch (MalformedException e) {
        throw new AssertionError(Arrays.toString(frame), e);
      }
    }
  }

  @Override
  public void limitUnread(int bytes) {}

  @Override
  public void pauseReading() {}

  @Override
  public void resumeReading() {}

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      receiver.closed();
    }
  }

  @Override
  public String remote() {
    return name + "'s address";
  }
}
