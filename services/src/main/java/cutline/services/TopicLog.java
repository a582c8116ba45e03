package cutline.services;

import cutline.services.Envelope.Numbered;
import cutline.services.Outbox.Content;
import cutline.services.Received.Position;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/** Finds out from the services' Kafka topics which messages they have handled. */
final class TopicLog implements AutoCloseable {

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

  /** How many records to read at first. If they are not enough, this number quadruples. */
  private static final long STEP = 1_000;

  /**
   * A message as it was sent.
   *
   * @param previous the checksum of the earlier messages in the channel
   */
  record Entry(long number, long previous, Content content) {}

  /**
   * What a service will have handled when it has read its topic from the stored offsets to the end.
   *
   * @param last the last message in each channel
   * @param uncertain the channels in which some of these messages precede a copy of the last
   *     handled one. A running service may be past its stored offset, and may have dropped them
   *     because they arrived too early
   */
  record Forecast(Map<ChannelName, Position> last, Set<ChannelName> uncertain) {}

  private final MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
  private final long epoch;
  private final KafkaConsumer<String, byte[]> consumer;

  /**
   * A new Kafka lacks the topics of services that have not been started since. A topic that Kafka
   * has created automatically lacks some partitions.
   */
  private final Map<String, List<PartitionInfo>> topics;

  TopicLog(Broker broker, long epoch) throws NoSuchAlgorithmException {
    this.epoch = epoch;
    consumer = broker.consumer();
    try {
      topics = consumer.listTopics();
    } catch (RuntimeException e) {
      consumer.close();
      throw e;
    }
  }

  /**
   * Reads a service's topic.
   *
   * @param handled the last messages that the service has handled so far
   * @param next the stored offset in each partition
   */
  Forecast forecast(String service, Map<ChannelName, Position> handled, Map<Integer, Long> next) {
    Map<ChannelName, Position> last = new HashMap<>(handled);
    Set<ChannelName> uncertain = new HashSet<>();
    for (int partition = 0; partition < Broker.PARTITIONS; partition++) {
      read(
          place(new ChannelName(service, partition)),
          next.getOrDefault(partition, 0L),
          (record, message) -> {
            ChannelName origin = new ChannelName(message.sender(), record.partition());
            Position position = message.position();
            Position before = last.getOrDefault(origin, Position.NONE);
            if (message.number() == before.number() + 1
                && message.previous() == before.checksum()) {
              last.put(origin, position);
            } else if (position.equals(handled.get(origin)) && !position.equals(before)) {
              uncertain.add(origin);
            }
          });
    }
    return new Forecast(last, uncertain);
  }

  /**
   * Returns the messages in a channel that the receiver has handled, oldest first. Messages that
   * Kafka has already deleted are missing.
   *
   * @param last the last of these messages
   * @param after return only messages with higher numbers
   */
  List<Entry> handled(String sender, ChannelName channel, Position last, long after) {
    TopicPartition place = place(channel);
    long end = end(place);
    if (end == 0) {
      return List.of();
    }
    long first = consumer.beginningOffsets(List.of(place)).getOrDefault(place, 0L);
    for (long back = STEP; ; back = 4 * back) {
      long from = Math.max(first, end - back);
      Map<Position, Entry> sent = new HashMap<>();
      read(
          place,
          from,
          (record, message) -> {
            if (message.sender().equals(sender)
                && message.number() > after
                && message.number() <= last.number()) {
              // The database may have given the same number to another message.
              sent.put(message.position(), entry(record, message));
            }
          });
      Deque<Entry> entries = new ArrayDeque<>();
      for (Entry entry = sent.get(last); entry != null; ) {
        entries.addFirst(entry);
        entry = sent.get(new Position(entry.number() - 1, entry.previous()));
      }
      if (last.number() - entries.size() <= after || from == first) {
        return List.copyOf(entries);
      }
    }
  }

  private TopicPartition place(ChannelName channel) {
    return new TopicPartition(Broker.topic(epoch, channel.peer()), channel.partition());
  }

  private long end(TopicPartition place) {
    return place.partition() < topics.getOrDefault(place.topic(), List.of()).size()
        ? consumer.endOffsets(List.of(place)).getOrDefault(place, 0L)
        : 0;
  }

  private void read(
      TopicPartition place, long from, BiConsumer<ConsumerRecord<String, byte[]>, Numbered> each) {
    long end = end(place);
    if (end == 0) {
      return;
    }
    consumer.assign(List.of(place));
    consumer.seek(place, from <= end ? from : 0); // The topic may have been created again.
    while (consumer.position(place) < end) {
      ConsumerRecords<String, byte[]> records = consumer.poll(POLL_TIMEOUT);
      if (records.isEmpty() && end(place) < end) { // Also throws if Kafka doesn't answer.
        throw new KafkaException(
            "the newest messages in %s were just lost: try again".formatted(place.topic()));
      }
      for (ConsumerRecord<String, byte[]> record : records) {
        if (Envelope.of(record) instanceof Numbered message) {
          each.accept(record, message);
        }
      }
    }
  }

  private Entry entry(ConsumerRecord<String, byte[]> record, Numbered message) {
    String digest = HexFormat.of().formatHex(sha256.digest(record.value()));
    Content content =
        new Content(message.id(), message.sentAt(), message.type(), record.key(), digest);
    return new Entry(message.number(), message.previous(), content);
  }

  @Override
  public void close() {
    consumer.close();
  }
}
