package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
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

  @Test
  void aClusterWithoutTopicIdsIsRefused() {
    assertThatThrownBy(() -> Broker.id(new TopicDescription("cutline.1", false, List.of())))
        .hasMessageContaining("Kafka 2.8 or later");
  }

  @Test
  void anInvalidConsumerSettingLeavesNoProducerRunning() {
    assertThatThrownBy(() -> new ControlTopic(broker("max.poll.records", "many"), 1))
        .isInstanceOf(KafkaException.class);
    assertThat(Thread.getAllStackTraces().keySet())
        .noneMatch(thread -> thread.getName().contains("broker-test"));
  }
}
