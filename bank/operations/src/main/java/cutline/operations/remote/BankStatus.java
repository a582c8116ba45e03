package cutline.operations.remote;

import cutline.bank.config.BankAddress;
import cutline.bank.controller.BankConnection;
import cutline.bank.wire.Peer;
import cutline.bank.wire.Status;
import cutline.runtime.time.Ticker;
import java.time.Duration;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;

/**
 * The status of each member that answered. {@code reasons} says why each of the other members
 * didn't answer.
 */
public record BankStatus(
    BankAddress bank, SequencedMap<String, Status> statuses, SequencedMap<String, String> reasons) {

  private static final Duration ROUND_TIMEOUT = Duration.ofMillis(500);
  private static final String NO_ANSWER = "no answer";

  public static BankStatus ask(
      BankConnection connection, int wanted, Duration timeout, IntConsumer answered)
      throws InterruptedException {
    Ticker ticker = Ticker.system();
    while (true) {
      Duration left = timeout.minusNanos(ticker.nanos());
      SequencedMap<String, Status> statuses =
          connection.statuses(left.compareTo(ROUND_TIMEOUT) < 0 ? left : ROUND_TIMEOUT, false);
      SequencedMap<String, String> reasons = new TreeMap<>();
      for (String name : connection.bank().names()) {
        if (!statuses.containsKey(name)) {
          String reason = connection.failureReason(name);
          reasons.put(name, reason.isEmpty() ? NO_ANSWER : reason);
        }
      }
      answered.accept(statuses.size());
      // Stop asking if every missing member has a known problem and is therefore unlikely to answer
      // soon.
      if (statuses.size() >= wanted
          || !reasons.containsValue(NO_ANSWER)
          || ticker.nanos() >= timeout.toNanos()) {
        return new BankStatus(connection.bank(), statuses, reasons);
      }
    }
  }

  public String absence() {
    return reasons.sequencedEntrySet().stream()
        .map(each -> each.getKey() + ": " + each.getValue())
        .collect(Collectors.joining(", "));
  }

  public static long connected(Status reply) {
    return reply.getPeersList().stream().filter(Peer::getConnected).count();
  }

  public static int blocked(Status reply) {
    return reply.getPeersList().stream().mapToInt(Peer::getMessagesBlocked).sum();
  }

  public static String state(Status reply) {
    return reply.getPhase() != Status.Phase.STARTED
        ? "waiting"
        : reply.getPaused() ? "paused" : "started";
  }
}
