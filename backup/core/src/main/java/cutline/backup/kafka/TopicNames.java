package cutline.backup.kafka;

import java.util.regex.Pattern;

/** Guesses from a topic's name what it is for. The configuration can overrule each guess. */
final class TopicNames {

  private static final String DEAD_LETTERS = "(?i:dlt|dlq|dead[-._]?letter(?:s|queue|topic)?)";

  /** The last alternative is Spring Cloud Stream's {@code error.TOPIC.GROUP}. */
  private static final Pattern DEAD_LETTER =
      Pattern.compile("(.*[-._]|.*[a-z](?=D))?" + DEAD_LETTERS + "([-._].*|\\d*)|error\\..+\\..+");

  private static final String FAILED = "((?i:retry)|" + DEAD_LETTERS + ")";
  private static final Pattern FAILED_SUFFIX =
      Pattern.compile("[-._]?" + FAILED + "([-._].*|\\d*)");
  private static final Pattern FAILED_PREFIX = Pattern.compile(FAILED + "[-._]");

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

  /** Spring and others name a retry or dead-letter topic after its main topic. */
  static boolean holdsFailuresOf(String topic, String main) {
    int added = topic.length() - main.length();
    return (topic.startsWith(main)
            && FAILED_SUFFIX.matcher(topic.substring(main.length())).matches())
        || (topic.endsWith(main) && FAILED_PREFIX.matcher(topic.substring(0, added)).matches())
        || topic.startsWith("error." + main + ".");
  }
}
