package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

@EnabledIf("cutline.servers.PostgresCluster#isInstalled")
class ConfirmationsTest extends ServiceFixture {

  @Test
  void refusedConfirmationsAreLoggedOnce() throws Exception {
    DataSource database = database("unheard");
    Confirmations confirmations =
        new Confirmations(idle("unheard", database), new Database(database));
    execute(database, "INSERT INTO cutline.received VALUES ('sender', 0, 1, 100)");
    MockProducer<String, byte[]> producer =
        new MockProducer<>(false, null, new StringSerializer(), new ByteArraySerializer());
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          confirmations.received(new ChannelName("sender", 0));
          confirmations.sendIfDue(producer);
          return producer.history().size() == 2;
        });
    List<String> lines = new ArrayList<>();
    Logger log = Logger.getLogger(Service.class.getName());
    log.setFilter(line -> !line.getMessage().startsWith("unheard") || lines.add(line.getMessage()));
    try {
      while (producer.errorNext(new KafkaException("not authorized"))) {}
    } finally {
      log.setFilter(null);
    }
    assertThat(lines).singleElement().asString().contains("for sender", "not authorized");
  }
}
