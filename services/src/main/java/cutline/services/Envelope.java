package cutline.services;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The header of every Kafka record that one service sends to another. */
sealed interface Envelope {

  String HEADER = "cutline";

  /** Returns the number of the newest snapshot that the sender had announced before sending. */
  long snapshot();

  /**
   * The header of a message.
   *
   * @param id the message's id in the sender's outbox
   * @param sentAt when the message was written, in microseconds since 1970
   * @param previous the checksum of the earlier messages in the channel. The receiver refuses this
   *     message if it has handled different ones
   * @param deleted the number of the last message that the sender has deleted from its outbox
   */
  record Numbered(
      String sender,
      long number,
      long id,
      long sentAt,
      long previous,
      long deleted,
      long snapshot,
      String type)
      implements Envelope {

    /** Returns the channel's position after this message. */
    Received.Position position() {
      return new Received.Position(number - 1, previous).next(fingerprint());
    }

    long fingerprint() {
      return Received.Position.fingerprint(id, sentAt);
    }
  }

  /** Confirms that the receiver has handled all messages in a channel up to {@code number}. */
  record Confirmation(String receiver, int partition, long number, long checksum, long snapshot)
      implements Envelope {}

  default byte[] bytes() {
    String text =
        switch (this) {
          case Numbered m ->
              "message %s %s %s %s %s %s %s %s"
                  .formatted(
                      m.sender,
                      m.number,
                      m.id,
                      m.sentAt,
                      m.previous,
                      m.deleted,
                      m.snapshot,
                      m.type);
          case Confirmation c ->
              "confirmation %s %s %s %s %s"
                  .formatted(c.receiver, c.partition, c.number, c.checksum, c.snapshot);
        };
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns {@code null} if the record is malformed, so that no service can have sent it. */
  static @Nullable Envelope of(ConsumerRecord<String, byte[]> record) {
    Header header = record.headers().lastHeader(HEADER);
    if (header == null || header.value() == null) {
      return null;
    }
    String[] words = new String(header.value(), StandardCharsets.UTF_8).split(" ", 9);
    if (words.length < 2 || !Service.NAME.matcher(words[1]).matches()) {
      return null;
    }
    try {
      long[] n = new long[Math.min(6, words.length - 2)];
      Arrays.setAll(n, i -> Long.parseLong(words[i + 2]));
      if (words[0].equals("message") && words.length == 9 && record.value() != null) {
        return new Numbered(words[1], n[0], n[1], n[2], n[3], n[4], n[5], words[8]);
      }
      boolean isConfirmation = words[0].equals("confirmation") && words.length == 6;
      return isConfirmation ? new Confirmation(words[1], (int) n[0], n[1], n[2], n[3]) : null;
    } catch (NumberFormatException e) {
      return null;
    }
  }
}
