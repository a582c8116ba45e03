package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.servers.KafkaBroker;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidGroupIdException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BrokerTest {

  private static Broker broker(String setting, String value) {
    return new Broker(
        Map.of("bootstrap.servers", "127.0.0.1:1", "client.id", "broker-test", setting, value));
  }

  @Test
  void theApplicationMayUseTheNewGroupProtocolForItsOwnConsumers() {
    assertThatCode(() -> broker("group.protocol", "consumer").consumer("group").close())
        .doesNotThrowAnyException();
  }

  /** A consumer in a group would ask the group's coordinator for its position. */
  @Test
  void theControlTopicIsReadWithoutTheApplicationsGroup() {
    try (var consumer = broker("group.id", "application").consumer()) {
      assertThatThrownBy(consumer::groupMetadata).isInstanceOf(InvalidGroupIdException.class);
    }
  }

  @Test
  void commandsAcceptALongRequestTimeout() {
    var settings = Map.of("bootstrap.servers", "127.0.0.1:1", "request.timeout.ms", "90000");
    assertThatCode(() -> Broker.patient(settings).admin().close()).doesNotThrowAnyException();
  }

  @Test
  void aClusterWithoutTopicIdsIsRefused() {
    assertThatThrownBy(() -> Broker.id(new TopicDescription("cutline.1", false, List.of())))
        .hasMessageContaining("Kafka 2.8 or later");
  }

  /** A first confirmation may fail only because the producer is still connecting. */
  @Test
  void aNewProducerMayTakeSomeTimeToConnectButNotForever() {
    try (var producer = broker("linger.ms", "0").impatientProducer()) {
      assertThat(producer.send(new ProducerRecord<>("topic", new byte[0]))).isDone();
      assertThat(Broker.isPositive(producer.metrics(), "record-error-rate")).isTrue();
      assertThatCode(() -> Broker.requireConnection(producer)).doesNotThrowAnyException();
      for (int i = 0; i < Broker.FAILURES_WHILE_CONNECTING; i++) {
        assertThat(producer.send(new ProducerRecord<>("topic", new byte[0]))).isDone();
      }
      assertThatThrownBy(() -> Broker.requireConnection(producer))
          .hasMessageContaining("can't reconnect");
    }
  }

  @Tag("long")
  @Test
  void aProducerThatCannotReconnectIsNoticed() throws Exception {
    try (KafkaBroker kafka = new KafkaBroker()) {
      Map<String, Object> settings = new HashMap<>(kafka.settings());
      settings.put("metrics.sample.window.ms", 2_000);
      Broker broker = new Broker(settings);
      broker.createControl(1);
      Supplier<ProducerRecord<String, byte[]>> record =
          () -> new ProducerRecord<>(Broker.controlTopic(1), new byte[0]);
      Duration timeout = ServiceFixture.TIMEOUT;
      try (var producer = broker.producer()) {
        await()
            .atMost(timeout)
            .ignoreExceptions()
            .until(() -> producer.send(record.get()).get() != null);
        kafka.kill();
        await()
            .atMost(timeout)
            .untilAsserted(() -> {
              assertThat(producer.send(record.get())).failsWithin(timeout);
              assertThatThrownBy(() -> Broker.requireConnection(producer))
                  .hasMessageContaining("can't reconnect");
            });
      }
    }
  }

  /** Like an offline machine, a socket with a full backlog doesn't answer new connections. */
  @Tag("long")
  @Test
  void aRequestDoesNotSpendAllItsTimeOnAnOfflineBroker() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (KafkaBroker kafka = new KafkaBroker();
        ServerSocket offline = new ServerSocket(0, 1, loopback);
        SocketChannel first = SocketChannel.open();
        SocketChannel second = SocketChannel.open()) {
      for (SocketChannel each : List.of(first, second)) {
        each.configureBlocking(false);
        each.connect(offline.getLocalSocketAddress());
      }
      new Broker(kafka.settings()).createControl(1); // Waits until Kafka has started.
      String both =
          kafka.settings().get("bootstrap.servers") + ",127.0.0.1:" + offline.getLocalPort();
      Broker broker = new Broker(Map.of("bootstrap.servers", both));
      for (int i = 0; i < 20; i++) { // Each request starts with a random address.
        assertThat(broker.clusterId()).isNotEmpty();
      }
    }
  }

  @Test
  void anInvalidConsumerSettingLeavesNoProducerRunning() {
    assertThatThrownBy(() -> new ControlTopic(broker("max.poll.records", "many"), 1))
        .isInstanceOf(KafkaException.class);
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().contains("broker-test"));
  }
}
