package cutline.peers.streams;

import cutline.bench.KeyedBank.Deposit;
import cutline.bench.KeyedLoad;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/**
 * Tells {@link KeyedLoad} when a stream thread has committed. Kafka Streams has no callback for it.
 */
final class CommitWatcher extends DefaultKafkaClientSupplier {

  private static final ThreadLocal<List<Deposit>> UNCOMMITTED =
      ThreadLocal.withInitial(ArrayList::new);

  static void processed(Deposit deposit) {
    UNCOMMITTED.get().add(deposit);
  }

  @Override
  public Producer<byte[], byte[]> getProducer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()) {
      @Override
      public void commitTransaction() {
        super.commitTransaction();
        UNCOMMITTED.get().forEach(KeyedLoad::committed);
        UNCOMMITTED.remove();
      }
    };
  }
}
