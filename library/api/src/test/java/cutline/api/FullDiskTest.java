package cutline.api;

import static cutline.api.CutlineTest.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.api.RefusedException.Reason;
import cutline.core.ChannelOrder;
import cutline.core.Topology;
import cutline.netty.ConnectionLimits;
import cutline.runtime.NodeConfig;
import cutline.runtime.RequestSettings;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Watchdog;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.tcp.TcpNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks that a timeout holds while the node's thread waits for room on the disk. */
class FullDiskTest {

  /** Starts to wait at the first commit after {@link #isFull} is set. */
  private static final class Disk implements Store {
    final CompletableFuture<Boolean> room = new CompletableFuture<>();
    volatile boolean isFull;
    private volatile @Nullable String reason;

    @Override
    public void commit(Batch batch) {
      if (isFull) {
        reason = "the disk is full";
        room.join();
      }
    }

    @Override
    public @Nullable String waitReason() {
      return reason;
    }

    @Override
    public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor) {}

    @Override
    public void close() {}
  }

  @Test
  void aPendingSnapshotFailsAtItsTimeout() throws Exception {
    Disk disk = new Disk();
    try (var node =
        new Node<>(
            NodeConfig.of("system", "A", Topology.complete(List.of("A"), ChannelOrder.FIFO)),
            new CutlineTest.Counter(),
            Codec.json(CutlineTest.Counter.State.class, Integer.class),
            RequestSettings.defaults(),
            disk,
            new Watchdog("A", disk, Duration.ofSeconds(30), Node.LOG),
            new TcpNetwork(1, ConnectionLimits.DEFAULT, null),
            (_, _) -> {},
            Endpoint.forPeers())) {
      node.run((counter, _) -> counter.add(1)).join();
      disk.isFull = true;
      try {
        assertRefused(node.snapshot(Duration.ofMillis(10)), Reason.STORE_FULL, "is full");
        assertThat(node.isUp()).isFalse();
      } finally {
        disk.room.complete(true);
      }
    }
  }
}
