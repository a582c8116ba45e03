package cutline.backup.kafka;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Explains a timeout. A client asks the first broker for the brokers' advertised addresses, and
 * then uses only those. Kafka's public clients don't reveal them unless they work, so this class
 * uses the layer below.
 */
final class AdvertisedBrokers {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long POLL_MILLIS = 100;

  private AdvertisedBrokers() {}

  /** Returns an advertised address that accepts no connection; empty if no broker answers. */
  static Optional<String> findUnreachable(Map<String, Object> settings) {
    try {
      return read(new AdminClientConfig(settings)).stream()
          .filter(broker -> !isReachable(broker))
          .findFirst()
          .map(broker -> broker.host() + ":" + broker.port());
    } catch (KafkaException | LinkageError e) { // A library's user may have another version.
      return Optional.empty();
    }
  }

  private static List<Node> read(AdminClientConfig config) {
    LogContext log = new LogContext();
    List<String> servers = config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
    try (Metrics metrics = new Metrics();
        Metadata metadata =
            new Metadata(
                POLL_MILLIS, POLL_MILLIS, TIMEOUT.toMillis(), log, new ClusterResourceListeners());
        NetworkClient client =
            ClientUtils.createNetworkClient(
                config,
                servers,
                metrics,
                "cutline",
                log,
                new ApiVersions(),
                Time.SYSTEM,
                1,
                metadata,
                null,
                null)) {
      ClientUtils.maybeBootstrapMetadataSynchronously(config, servers, metadata);
      for (long start = System.nanoTime(); System.nanoTime() - start < TIMEOUT.toNanos(); ) {
        client.poll(POLL_MILLIS, Time.SYSTEM.milliseconds());
        if (metadata.lastSuccessfulUpdate() > 0) {
          return metadata.fetch().nodes();
        }
      }
      return List.of();
    }
  }

  private static boolean isReachable(Node broker) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(broker.host(), broker.port()), (int) TIMEOUT.toMillis());
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
