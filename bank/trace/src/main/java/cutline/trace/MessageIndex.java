package cutline.trace;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Finds the messages that can concern a cut. In a long log, nearly all others were sent and
 * received long before the cut, or long after it, so whole blocks of them are skipped.
 */
final class MessageIndex {

  private static final int BLOCK = 256;

  /** A range of {@link Event#seq}, with both ends. */
  private record Span(long first, long last) {

    static final Span EMPTY = new Span(Long.MAX_VALUE, Long.MIN_VALUE);

    static Span of(Cut cut) {
      return cut.records().values().stream()
          .map(record -> new Span(record.seq(), record.seq()))
          .reduce(EMPTY, Span::union);
    }

    Span union(Span other) {
      return new Span(Math.min(first, other.first), Math.max(last, other.last));
    }

    boolean overlaps(Span other) {
      return first <= other.last && other.first <= last;
    }
  }

  private final List<LoggedMessage> messages;
  private final List<Span> spans = new ArrayList<>();
  private final List<Span> blocks = new ArrayList<>();

  MessageIndex(List<LoggedMessage> messages, Map<String, Cut> cuts) {
    this.messages = messages;
    messages.forEach(message -> spans.add(span(message, cuts)));
    for (int start = 0; start < spans.size(); start += BLOCK) {
      blocks.add(spans.subList(start, end(start)).stream().reduce(Span.EMPTY, Span::union));
    }
  }

  /** Covers the time in which a message may be in flight, and the cuts that have recorded it. */
  private static Span span(LoggedMessage message, Map<String, Cut> cuts) {
    long sent = message.sent() == null ? Long.MIN_VALUE : message.sent().seq();
    long received = message.received() == null ? Long.MAX_VALUE : message.received().seq();
    Span span = new Span(Math.min(sent, received), Math.max(sent, received));
    for (String snapshot : message.recorded()) {
      Cut cut = cuts.get(snapshot);
      span = cut == null ? span : span.union(Span.of(cut));
    }
    return span;
  }

  private int end(int start) {
    return Math.min(start + BLOCK, spans.size());
  }

  /** Visits the messages in their order. */
  void forEachNear(Cut cut, Consumer<LoggedMessage> visitor) {
    Span records = Span.of(cut);
    for (int start = 0; start < spans.size(); start += BLOCK) {
      if (blocks.get(start / BLOCK).overlaps(records)) {
        for (int i = start; i < end(start); i++) {
          if (spans.get(i).overlaps(records)) {
            visitor.accept(messages.get(i));
          }
        }
      }
    }
  }
}
