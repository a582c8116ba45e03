package cutline.peers.streams;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import cutline.bench.Encoding;
import cutline.bench.Encoding.Mapping;
import cutline.bench.KeyedBank;
import cutline.bench.KeyedLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.Stores;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * A Kafka Streams application that keeps its accounts on the heap, and updates them exactly once.
 */
public final class StreamsBank implements KeyedBank {

  private static final String DEPOSITS = "deposits";
  private static final String ACCOUNTS = "accounts";

  /** The broker syncs each batch, so the default of 16 KiB would mean many more syncs. */
  private static final int BATCH_BYTES = 256 << 10;

  private final Producer<String, Deposit> producer;

  private StreamsBank(Producer<String, Deposit> producer) {
    this.producer = producer;
  }

  /** The arguments are the number of accounts, a working directory and a codec. */
  public static void main(String[] arguments) throws Exception {
    Logger.getLogger("").setLevel(Level.SEVERE);
    Path directory = Path.of(arguments[1]).toAbsolutePath();
    Encoding<?, ?, ?> encoding = Encoding.named(arguments[2]);
    Serde<Deposit> deposit = serde(encoding.deposit());
    Serde<Account> account = serde(encoding.account());
    try (var broker = new SyncingBroker(directory);
        var producer =
            new KafkaProducer<>(
                clientSettings(broker), new StringSerializer(), deposit.serializer());
        var streams =
            new KafkaStreams(
                topology(deposit, account),
                streamsSettings(broker, directory),
                new CommitWatcher())) {
      createTopic(broker);
      streams.start();
      new KeyedLoad(new StreamsBank(producer), Integer.parseInt(arguments[0])).serve();
    }
  }

  /** Also waits until each partition answers. Otherwise, a later batch can overtake the first. */
  private static void createTopic(SyncingBroker broker) {
    try (var consumer =
        new KafkaConsumer<>(
            clientSettings(broker), new StringDeserializer(), new StringDeserializer())) {
      var _ =
          consumer.endOffsets(
              IntStream.range(0, BRANCHES)
                  .mapToObj(each -> new TopicPartition(DEPOSITS, each))
                  .toList());
    }
  }

  private static Properties clientSettings(SyncingBroker broker) {
    Properties settings = new Properties();
    settings.setProperty("bootstrap.servers", broker.address);
    settings.setProperty("batch.size", "" + BATCH_BYTES);
    return settings;
  }

  private static Properties streamsSettings(SyncingBroker broker, Path directory) {
    Properties settings = clientSettings(broker);
    int threads = Math.min(BRANCHES, Runtime.getRuntime().availableProcessors());
    settings.setProperty("application.id", "bank");
    settings.setProperty("processing.guarantee", "exactly_once_v2");
    settings.setProperty("num.stream.threads", "" + threads);
    settings.setProperty("state.dir", directory.resolve("state").toString());
    return settings;
  }

  private static Topology topology(Serde<Deposit> deposit, Serde<Account> account) {
    var accounts =
        Stores.keyValueStoreBuilder(
            Stores.inMemoryKeyValueStore(ACCOUNTS), Serdes.String(), account);
    StreamsBuilder builder = new StreamsBuilder().addStateStore(accounts);
    builder.stream(DEPOSITS, Consumed.with(Serdes.String(), deposit))
        .process(Branch::new, ACCOUNTS);
    return builder.build();
  }

  /**
   * Uses what a user of Kafka would, without Cutline's checks: the generated parser, or Jackson.
   */
  private static <R, T> Serde<R> serde(Mapping<R, T> mapping) throws ReflectiveOperationException {
    if (!Message.class.isAssignableFrom(mapping.type())) {
      ObjectWriter writer = JsonMapper.shared().writerFor(mapping.type());
      ObjectReader reader = JsonMapper.shared().readerFor(mapping.type());
      return Serdes.serdeFrom(
          (_, value) -> writer.writeValueAsBytes(mapping.to().apply(value)),
          (_, bytes) -> mapping.from().apply(reader.readValue(bytes)));
    }
    Parser<?> parser = (Parser<?>) mapping.type().getMethod("parser").invoke(null);
    return Serdes.serdeFrom(
        (_, value) -> ((Message) mapping.to().apply(value)).toByteArray(),
        (_, bytes) -> {
          try {
            return mapping.from().apply(mapping.type().cast(parser.parseFrom(bytes)));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public int branchOf(String account) {
    return Integer.parseInt(account) % BRANCHES;
  }

  @Override
  public void send(int branch, List<Deposit> deposits) {
    for (Deposit each : deposits) {
      var _ =
          producer.send(
              new ProducerRecord<>(DEPOSITS, branchOf(each.account()), each.account(), each));
    }
  }

  @Override
  public void saveSnapshot() {
    throw new UnsupportedOperationException("Kafka Streams has no snapshots");
  }

  @Override
  public Totals readSnapshot() {
    throw new UnsupportedOperationException("Kafka Streams has no snapshots");
  }

  private static final class Branch implements Processor<String, Deposit, Void, Void> {
    @SuppressWarnings("NullAway.Init") // Kafka Streams calls init first.
    private KeyValueStore<String, Account> accounts;

    @Override
    public void init(ProcessorContext<Void, Void> context) {
      accounts = context.getStateStore(ACCOUNTS);
    }

    @Override
    public void process(Record<String, Deposit> record) {
      Deposit deposit = record.value();
      accounts.put(deposit.account(), deposit.addTo(accounts.get(deposit.account())));
      KeyedLoad.arrived(deposit);
      CommitWatcher.processed(deposit);
    }
  }
}
