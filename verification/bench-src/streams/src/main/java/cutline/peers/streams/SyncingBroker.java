package cutline.peers.streams;

import cutline.bench.KeyedBank;
import cutline.servers.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;

/**
 * A Kafka broker in this JVM. It has no replicas, so it syncs every write, as a Cutline node does.
 */
final class SyncingBroker implements AutoCloseable {

  final String address = "127.0.0.1:" + Ports.free();
  private final KafkaRaftServer server;

  SyncingBroker(Path directory) throws IOException {
    String settings =
        """
        log.flush.interval.messages=1
        log.dirs=%s
        process.roles=broker,controller
        node.id=0
        listeners=PLAINTEXT://%s,CONTROLLER://127.0.0.1:%s
        controller.quorum.voters=0@127.0.0.1:%3$s
        controller.listener.names=CONTROLLER
        num.partitions=%4$s
        group.initial.rebalance.delay.ms=0
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        transaction.state.log.num.partitions=1
        """
            .formatted(directory.resolve("broker"), address, Ports.free(), KeyedBank.BRANCHES);
    String file = Files.writeString(directory.resolve("server.properties"), settings).toString();
    String[] format = {"format", "-t", "AAAAAAAAAAAAAAAAAAAAAQ", "-c", file};
    StorageTool.execute(format, new PrintStream(OutputStream.nullOutputStream()));
    server = new KafkaRaftServer(KafkaConfig.fromProps(Utils.loadProps(file)), Time.SYSTEM);
    server.startup();
  }

  @Override
  public void close() {
    server.shutdown();
  }
}
