package cutline.runtime.channel;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import cutline.core.FailedReport;
import cutline.core.LocalSnapshot;
import cutline.core.Marker;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.core.Topology;
import cutline.runtime.encoding.Fragments;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.Decision;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Recorded;
import cutline.runtime.wire.Report;
import cutline.runtime.wire.ReportFragment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Converts between the types of the {@code core} module and the wire format ({@code
 * channel.proto}). Also checks incoming data, as far as that is possible without knowing the
 * process's state.
 */
public final class WireMessages {

  private static final int MAX_MESSAGE = 60 * 1024;

  private WireMessages() {}

  public static Frame parse(byte[] bytes) throws MalformedException {
    return Untrusted.parse(Frame.parser(), bytes);
  }

  /**
   * Returns an encoded message, or throws an {@link IllegalArgumentException} if it is too large.
   */
  public static byte[] requireFit(byte[] encoded) {
    if (encoded.length > MAX_MESSAGE) {
      throw new IllegalArgumentException(
          "the message has %d bytes, but the maximum is %d".formatted(encoded.length, MAX_MESSAGE));
    }
    return encoded;
  }

  public static byte[] message(
      Topology topology, long number, List<SnapshotId> carried, byte[] encoded) {
    if (carried.isEmpty()) {
      return plainMessage(number, encoded);
    }
    Entry.Builder entry =
        Entry.newBuilder().setNumber(number).setMessage(UnsafeByteOperations.unsafeWrap(encoded));
    for (SnapshotId id : carried) {
      entry.addRecorded(
          Recorded.newBuilder()
              .setInitiator(topology.index(id.initiator()))
              .setIncarnation(id.incarnation())
              .setNumber(id.number()));
    }
    return Frame.newBuilder().setEntry(entry).build().toByteArray();
  }

  /** Produces the same bytes as the generated protobuf code, but faster. */
  private static byte[] plainMessage(long number, byte[] encoded) {
    int size =
        CodedOutputStream.computeUInt64Size(Entry.NUMBER_FIELD_NUMBER, number)
            + CodedOutputStream.computeByteArraySize(Entry.MESSAGE_FIELD_NUMBER, encoded);
    byte[] frame =
        new byte
            [CodedOutputStream.computeTagSize(Frame.ENTRY_FIELD_NUMBER)
                + CodedOutputStream.computeUInt32SizeNoTag(size)
                + size];
    CodedOutputStream out = CodedOutputStream.newInstance(frame);
    try {
      out.writeTag(Frame.ENTRY_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(size);
      out.writeUInt64(Entry.NUMBER_FIELD_NUMBER, number);
      out.writeByteArray(Entry.MESSAGE_FIELD_NUMBER, encoded);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new AssertionError("the array has the right size", e);
    }
    return frame;
  }

  /** Returns the ids of the snapshots whose cut the sender had passed when it sent this message. */
  public static List<SnapshotId> carried(Topology topology, Entry entry) throws MalformedException {
    if (entry.getRecordedCount() == 0) {
      return List.of();
    }
    List<SnapshotId> carried = new ArrayList<>(entry.getRecordedCount());
    for (Recorded recorded : entry.getRecordedList()) {
      int initiator = recorded.getInitiator();
      if (initiator < 0
          || initiator >= topology.size()
          || recorded.getIncarnation() < 1
          || recorded.getNumber() < 1) {
        throw new MalformedException("a message that carries an invalid snapshot id");
      }
      carried.add(
          new SnapshotId(
              topology.name(initiator), recorded.getIncarnation(), recorded.getNumber()));
    }
    return List.copyOf(carried);
  }

  public static Entry.Builder marker(Marker marker) {
    return Entry.newBuilder()
        .setMarker(
            cutline.runtime.wire.Marker.newBuilder()
                .setSnapshot(SnapshotIds.encode(marker.id()))
                .setMessagesBefore(marker.messagesBefore()));
  }

  public static Marker marker(cutline.runtime.wire.Marker marker) throws MalformedException {
    if (marker.getMessagesBefore() < 0) {
      throw new MalformedException("a marker with a count above 2^63");
    }
    return new Marker(SnapshotIds.decode(marker.getSnapshot()), marker.getMessagesBefore());
  }

  public static Decision decision(SnapshotId id, SnapshotResult<?, ?> snapshot) {
    Decision.Builder decision =
        Decision.newBuilder()
            .setSnapshot(SnapshotIds.encode(id))
            .setStatus(Decision.Status.valueOf(snapshot.status().name()));
    String reason = snapshot.reason();
    return reason == null ? decision.build() : decision.setReason(Untrusted.line(reason)).build();
  }

  public static SnapshotStatus status(Decision.Status status) throws MalformedException {
    return switch (status) {
      case COMPLETE -> SnapshotStatus.COMPLETE;
      case INCOMPLETE -> SnapshotStatus.INCOMPLETE;
      case ABORTED -> SnapshotStatus.ABORTED;
      case STATUS_UNSPECIFIED, UNRECOGNIZED ->
          throw new MalformedException("a decision with an unknown status");
    };
  }

  public static Report failed(String reason) {
    return Report.newBuilder().setFailed(Untrusted.line(reason)).build();
  }

  public static List<ReportFragment> fragments(SnapshotId id, String process, Report report) {
    int size = report.getSerializedSize();
    Report sent =
        size < 0 || size > Fragments.MAX_TOTAL
            ? failed("%s's part of the snapshot is larger than 256 MiB".formatted(process))
            : report;
    List<byte[]> cut = Fragments.split(sent.toByteArray());
    List<ReportFragment> fragments = new ArrayList<>();
    for (int fragment = 0; fragment < cut.size(); fragment++) {
      fragments.add(
          ReportFragment.newBuilder()
              .setSnapshot(SnapshotIds.encode(id))
              .setFragment(fragment)
              .setFragments(cut.size())
              .setData(UnsafeByteOperations.unsafeWrap(cut.get(fragment)))
              .build());
    }
    return fragments;
  }

  /**
   * Parses a member's report. In the result, the whole encoded part stands for the state. An
   * invalid report counts as a failure of the member. If it were rejected instead, the member would
   * send it again forever and block the channel.
   */
  public static cutline.core.Report<cutline.runtime.wire.LocalSnapshot, ByteString> report(
      Topology topology, SnapshotId id, String process, byte[] bytes) {
    try {
      Report report = Untrusted.parse(Report.parser(), bytes);
      return switch (report.getOutcomeCase()) {
        case FAILED -> new FailedReport<>(id, process, Untrusted.line(report.getFailed()));
        case LOCAL -> {
          requireEveryChannel(topology, process, report.getLocal().getChannelsList());
          yield new LocalSnapshot<>(id, process, report.getLocal(), new TreeMap<>());
        }
        case OUTCOME_NOT_SET -> throw new MalformedException("it has no outcome");
      };
    } catch (MalformedException e) {
      return new FailedReport<>(
          id, process, "the report from %s is invalid: %s".formatted(process, e.getMessage()));
    }
  }

  /**
   * Rejects a report that lacks a channel. Otherwise, a snapshot could look complete even though
   * messages are missing.
   */
  private static void requireEveryChannel(
      Topology topology, String process, List<ChannelState> reported) throws MalformedException {
    Set<String> incoming = new TreeSet<>();
    for (int from : topology.incoming(topology.index(process))) {
      incoming.add(topology.name(from));
    }
    Set<String> others = new TreeSet<>();
    for (ChannelState channel : reported) {
      if (!channel.getIsService() && !others.add(channel.getFrom())) {
        throw new MalformedException("it names the channel from " + channel.getFrom() + " twice");
      }
    }
    // A process may also report a channel from itself. If it has inherited a removed node's state,
    // it has inherited the messages that were in flight between the two.
    others.remove(process);
    if (!others.equals(incoming)) {
      throw new MalformedException("it must contain exactly the channels from " + incoming);
    }
  }
}
