package cutline.backup.kafka;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Guesses from a topic's name what it is for. The configuration can overrule each guess. */
final class TopicNames {

  private static final String DEAD_LETTERS = "(?i:dlt|dlq|dead[-._]?letter(?:s|queue|topic)?)";

  /** The last alternative is Spring Cloud Stream's {@code error.TOPIC.GROUP}. */
  private static final Pattern DEAD_LETTER =
      Pattern.compile("(.*[-._]|.*[a-z](?=D))?" + DEAD_LETTERS + "([-._].*|\\d*)|error\\..+\\..+");

  /** Spring and others name a retry or dead-letter topic after its main topic. */
  private static final Pattern FAILED =
      Pattern.compile("(.+?)[-._]((?i:retry)|" + DEAD_LETTERS + ")([-._].*|\\d*)");

  private static final Pattern CONNECT =
      Pattern.compile("(.*[-._])?connect[-._](.*[-._])?(offsets?|configs?|status(es)?)");
  private static final Pattern STREAMS = Pattern.compile(".*-(changelog|repartition)");

  private TopicNames() {}

  static boolean isForDeadLetters(String topic) {
    return DEAD_LETTER.matcher(topic).matches();
  }

  static boolean belongsToConnect(String topic) {
    return CONNECT.matcher(topic).matches();
  }

  static boolean belongsToStreams(String topic) {
    return STREAMS.matcher(topic).matches();
  }

  /** Returns the topic whose failed records this one holds, if any. */
  static Optional<String> mainTopic(String topic) {
    Matcher parts = FAILED.matcher(topic);
    return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
  }
}
