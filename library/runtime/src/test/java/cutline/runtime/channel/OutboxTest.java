package cutline.runtime.channel;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.runtime.ChannelLimits;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.wire.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutboxTest {

  private final Outbox outbox = new Outbox("B", ChannelOrder.NON_FIFO, ChannelLimits.DEFAULT);

  private static byte[] frame(long number, int size) {
    byte[] frame = new byte[size];
    frame[0] = (byte) number;
    return frame;
  }

  private void append(int size, long... dues) {
    for (long due : dues) {
      outbox.append(frame(outbox.nextNumber(), size), due);
    }
    outbox.release();
  }

  private List<Integer> transmitted(long now) {
    List<byte[]> frames = new ArrayList<>();
    outbox.transmit(now, frames);
    return frames.stream().map(frame -> (int) frame[0]).toList();
  }

  private static SequenceSet received(long upTo, long... above) {
    SequenceSet received = new SequenceSet(upTo);
    for (long number : above) {
      received.add(number);
    }
    return received;
  }

  @Test
  void entriesLeaveInTheOrderInWhichTheyAreDue() {
    append(10, 30, 10, 20, 10);
    assertThat(outbox.nextDue()).isEqualTo(10);
    assertThat(transmitted(9)).isEmpty();
    assertThat(transmitted(10)).containsExactly(2, 4);
    assertThat(outbox.nextDue()).isEqualTo(20);
    assertThat(transmitted(25)).containsExactly(3);
    assertThat(transmitted(30)).containsExactly(1);
    assertThat(outbox.nextDue()).isEqualTo(Long.MAX_VALUE);
    outbox.checkInvariants();
  }

  @Test
  void nothingLeavesBeforeItIsDurable() {
    outbox.append(frame(1, 10), 0);
    assertThat(outbox.nextDue()).isEqualTo(Long.MAX_VALUE);
    assertThat(transmitted(5)).isEmpty();
    outbox.release();
    assertThat(transmitted(5)).containsExactly(1);
  }

  @Test
  void entriesAcknowledgedOutOfOrderAreNotSentAgain() {
    append(10, 0, 0, 0, 0, 50);
    assertThat(transmitted(0)).containsExactly(1, 2, 3, 4);
    outbox.acknowledge(received(1, 3));
    assertThat(outbox.acknowledged()).isEqualTo(1);
    outbox.checkInvariants();
    assertThat(outbox.unacknowledgedMessages())
        .extracting(held -> (int) held[0])
        .containsExactly(2, 4, 5);
    assertThat(outbox.hasAcknowledgedMoreThan(received(1, 3))).isFalse();
    assertThat(outbox.hasAcknowledgedMoreThan(received(1))).isTrue();
    assertThat(outbox.hasAcknowledgedMoreThan(received(2))).isTrue();
    outbox.resume(received(1, 3));
    outbox.checkInvariants();
    assertThat(transmitted(0)).containsExactly(2, 4);
    outbox.checkInvariants();
    outbox.acknowledge(received(4));
    assertThat(outbox.acknowledged()).isEqualTo(4);
    outbox.checkInvariants();
    assertThat(transmitted(50)).containsExactly(5);
  }

  @Test
  void aRepeatedAcknowledgementChangesNothing() {
    append(10, 0, 0, 0);
    transmitted(0);
    outbox.acknowledge(received(0, 2));
    outbox.acknowledge(received(0, 2));
    outbox.acknowledge(received(0));
    outbox.checkInvariants();
    assertThat(outbox.unacknowledgedMessages()).hasSize(2);
  }

  @Test
  void onlySentEntriesCanBeAcknowledged() {
    append(10, 0, 50, 0);
    assertThat(transmitted(0)).containsExactly(1, 3);
    assertThat(outbox.canAcknowledge(received(1, 3))).isTrue();
    assertThat(outbox.canAcknowledge(received(0, 3))).isTrue();
    assertThat(outbox.canAcknowledge(received(2))).isFalse();
    assertThat(outbox.canAcknowledge(received(0, 2))).isFalse();
    assertThat(outbox.canAcknowledge(received(1, 4))).isFalse();
  }

  @Test
  void transmissionStopsAtTheWindowInEntries() {
    for (int i = 0; i < Outbox.WINDOW + 5; i++) {
      outbox.append(new byte[1], 0);
    }
    outbox.release();
    assertThat(transmitted(0)).hasSize(Outbox.WINDOW);
    assertThat(outbox.nextDue()).isEqualTo(Long.MAX_VALUE);
    outbox.acknowledge(received(0, 2, 3));
    assertThat(transmitted(0)).isEmpty();
    outbox.acknowledge(received(3));
    assertThat(transmitted(0)).hasSize(3);
    outbox.resume(received(3));
    assertThat(transmitted(0)).hasSize(Outbox.WINDOW);
  }

  @Test
  void transmissionStopsAtTheWindowInBytes() {
    append(Outbox.WINDOW_BYTES / 2, 0, 0, 0, 0);
    assertThat(transmitted(0)).containsExactly(1, 2);
    assertThat(outbox.nextDue()).isEqualTo(Long.MAX_VALUE);
    assertThat(transmitted(0)).isEmpty();
    outbox.acknowledge(received(0, 2));
    assertThat(outbox.nextDue()).isZero();
    assertThat(transmitted(0)).containsExactly(3);
  }

  @Test
  void onAFifoChannelNothingOvertakesADelayedEntry() {
    Outbox fifo = new Outbox("B", ChannelOrder.FIFO, ChannelLimits.DEFAULT);
    fifo.append(frame(1, 10), 30);
    fifo.append(frame(2, 10), 10);
    fifo.append(Entry.newBuilder());
    fifo.release();
    List<byte[]> frames = new ArrayList<>();
    fifo.transmit(29, frames);
    assertThat(frames).isEmpty();
    assertThat(fifo.nextDue()).isEqualTo(30);
    fifo.transmit(30, frames);
    assertThat(frames).hasSize(3);
  }

  @Test
  void theOutboxIsUnchangedAfterARestart() throws Exception {
    BufferedStore buffered = new BufferedStore(new MemoryStore());
    for (long message = 1; message <= 10; message++) {
      byte[] frame =
          WireMessages.message(
              Topology.complete(List.of("A", "B"), ChannelOrder.FIFO),
              message,
              List.of(),
              new byte[] {(byte) message});
      outbox.append(frame, 0);
      if (message % 5 == 0) {
        outbox.save(buffered);
        outbox.release();
      }
    }
    buffered.commit();
    Outbox later = new Outbox("B", ChannelOrder.NON_FIFO, ChannelLimits.DEFAULT);
    later.load(buffered, 7, 99, 0, () -> 0);
    assertThat(later.acknowledgedDigest()).isEqualTo(99);
    assertThat(later.acknowledged()).isEqualTo(7);
    assertThat(later.last()).isEqualTo(10);
    later.resume(received(7, 9));
    List<byte[]> frames = new ArrayList<>();
    later.transmit(0, frames);
    assertThat(frames).hasSize(2);
    assertThat(later.canAcknowledge(received(10))).isTrue();
    assertThat(later.hasAcknowledgedChunk()).isTrue();
    later.acknowledge(received(10));
    later.deleteAcknowledgedChunks(buffered);
    buffered.commit();
    buffered.scan("", (key, _) -> fail(key));
  }

  @Test
  void everythingArrivesInTheEnd() {
    Random random = new Random(3);
    for (int round = 0; round < 50; round++) {
      Outbox sender =
          new Outbox(
              "B",
              round % 2 == 0 ? ChannelOrder.FIFO : ChannelOrder.NON_FIFO,
              ChannelLimits.DEFAULT);
      SequenceSet receiver = new SequenceSet(0);
      TreeSet<Integer> arrived = new TreeSet<>();
      int count = 1 + random.nextInt(100);
      for (int number = 1; number <= count; number++) {
        sender.append(frame(number, 1 + random.nextInt(5)), random.nextInt(100));
        if (random.nextInt(4) == 0) {
          sender.release();
        }
      }
      sender.release();
      for (int step = 0; receiver.upTo() < count; step++) {
        assertThat(step).isLessThan(10_000);
        List<byte[]> frames = new ArrayList<>();
        sender.transmit(step, frames);
        for (byte[] frame : frames) {
          if (random.nextInt(3) > 0) {
            receiver.add(frame[0]);
            arrived.add((int) frame[0]);
          }
        }
        if (random.nextInt(5) == 0) {
          sender.resume(receiver);
        } else {
          assertThat(sender.canAcknowledge(receiver)).isTrue();
          sender.acknowledge(receiver);
        }
      }
      assertThat(arrived).hasSize(count);
      sender.acknowledge(receiver);
      assertThat(sender.acknowledged()).isEqualTo(count);
      assertThat(sender.nextDue()).isEqualTo(Long.MAX_VALUE);
    }
  }

  @Test
  void theDigestLeavesOutEntriesThatWereOvertaken() {
    append(10, 0, 0, 0);
    assertThat(outbox.digestOf(received(1, 3)))
        .isEqualTo(LogDigest.of(frame(1, 10)) + LogDigest.of(frame(3, 10)));
  }

  @Test
  void delayedMessagesAreNotInTransit() {
    append(10, 0, 0, 50);
    transmitted(0);
    outbox.append(frame(4, 10), 0);
    assertThat(outbox.inTransit()).isEqualTo(3);
  }

  @Test
  void largeMessagesReachTheLimitsInBytes() {
    byte[] mebibyte = new byte[1 << 20];
    for (int count = 1; count <= 129; count++) {
      outbox.append(mebibyte, 0);
      outbox.release();
      assertThat(outbox.loaded()).isEqualTo(Math.min(count, 16));
      assertThat(outbox.hasRoomForMessage()).isEqualTo(count < 64);
      assertThat(outbox.fitsIntoSnapshot()).isEqualTo(count <= 128);
    }
    outbox.resume(received(16));
    assertThat(outbox.bytes(Outbox.Kind.MESSAGE)).isEqualTo(113 << 20);
    append(10, 0);
    assertThat(outbox.loaded()).as("the entries in the store come first").isEqualTo(16);
  }

  @Test
  void smallMessagesReachTheLimitsInEntries() {
    Outbox small = new Outbox("B", ChannelOrder.FIFO, new ChannelLimits(3, 2, 1));
    for (int count = 1; count <= 5; count++) {
      small.append(frame(count, 1), 0);
      small.release();
      assertThat(small.loaded()).isEqualTo(Math.min(count, 3));
      assertThat(small.fitsIntoSnapshot()).isEqualTo(count <= 4);
    }
  }

  @Test
  void aCommitIsSplitIntoChunksByEntriesAndByBytes() {
    OutboxChunks chunks = new OutboxChunks("B", new ChannelLimits(3, 1, 1));
    List<OutboxEntry> entries =
        Stream.of(1, 1, 1, 1, 1, 1, 1 << 19, 1 << 19, 1)
            .map(size -> new OutboxEntry(1, new byte[size], 0, Outbox.Kind.MESSAGE))
            .toList();
    assertThat(chunks.split(entries)).map(List::size).containsExactly(3, 3, 2, 1);
    assertThatThrownBy(() -> chunks.read(new BufferedStore(new MemoryStore()), 1))
        .hasMessageEndingWith("is missing");
  }

  /** Digests are stored. If they changed, an upgraded process would look like an old copy. */
  @Test
  void digestsNeverChange() {
    assertThat(LogDigest.of("123456789".getBytes(UTF_8))).isEqualTo(0xa1982590116e8599L);
  }
}
