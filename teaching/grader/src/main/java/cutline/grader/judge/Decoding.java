package cutline.grader.judge;

import cutline.grader.judge.Part.Transfer;
import cutline.grader.traffic.BankMessage;
import cutline.grader.traffic.BankMessage.Fit;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Round;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds out whether Cutline may have misread a bank's messages. A bank may have its own bank.proto,
 * and the bytes of a field don't always show its type. If we took them for amounts anyway, we would
 * blame a correct bank. The controller knows the types, so what it prints can remove a doubt.
 */
final class Decoding {

  private final Round round;
  private final Snapshots snapshots;

  /** The numbers that the controller has printed. A comma may end a number, or be part of it. */
  private final Set<String> printed;

  /** {@code output} is what the controller has printed. */
  Decoding(Round round, Snapshots snapshots, String output) {
    this.round = round;
    this.snapshots = snapshots;
    this.printed =
        Pattern.compile("\\D+")
            .splitAsStream(output + "\n" + output.replace(",", ""))
            .collect(Collectors.toSet());
  }

  /** Returns what may differ from bank.proto, if anything. */
  Optional<String> doubt() {
    for (Kind kind : Kind.values()) {
      if (sent(kind).stream().anyMatch(message -> message.fit() == Fit.UNKNOWN)
          && !(kind == Kind.INIT_BRANCH && opensWith(round.total()))) {
        return Optional.of("the fields of " + kind.title);
      }
    }
    // Real amounts can look like something else by chance, but seldom all of them.
    List<BankMessage> lists =
        sent(Kind.RETURN_SNAPSHOT).stream().filter(each -> !each.channels().isEmpty()).toList();
    if (lists.stream().allMatch(each -> each.fit() == Fit.AMBIGUOUS) && !areChannelsPrinted()) {
      return Optional.of("the type of channel_state");
    }
    return hasDoubledAmounts() ? Optional.of("the type of its amounts") : Optional.empty();
  }

  /**
   * A {@code sint32} looks like a {@code uint32} of twice its value. Returns whether the snapshots
   * are right only if we halve some of the four fields that hold money.
   */
  private boolean hasDoubledAmounts() {
    if (snapshots.complete.size() < 2 || addsUp(1, 1, 1, 1)) {
      return false;
    }
    boolean areTransfersEven =
        snapshots
            .parts()
            .flatMap(part -> part.transfers.stream())
            .map(Transfer::amount)
            .allMatch(amount -> amount % 2 == 0);
    boolean isBalancePrinted = snapshots.parts().anyMatch(part -> isPrinted(part.balance));
    for (int opening : divisors(true)) {
      for (int transfer : divisors(areTransfersEven)) {
        for (int balance : divisors(!isBalancePrinted)) {
          for (int channel : divisors(!areChannelsPrinted())) {
            if (addsUp(opening, transfer, balance, channel)) {
              return true;
            }
          }
        }
      }
    }
    return false;
  }

  private static List<Integer> divisors(boolean mayBeDoubled) {
    return mayBeDoubled ? List.of(1, 2) : List.of(1);
  }

  /** Whether all sums are right once each field is divided by its number. */
  private boolean addsUp(int opening, int transfer, int balance, int channel) {
    return opensWith(opening * round.total())
        && snapshots
            .parts()
            .allMatch(part ->
                part.balance / balance + part.channels / channel
                    == part.opening / opening + (part.expected - part.opening) / transfer);
  }

  private boolean opensWith(long total) {
    return snapshots.opening().equals(Optional.of(total));
  }

  /** Whether the controller has printed a part's money in flight as we read it, if any has some. */
  private boolean areChannelsPrinted() {
    List<Part> parts = snapshots.parts().filter(part -> part.channels != 0).toList();
    return parts.isEmpty()
        || parts.stream()
            .anyMatch(part -> part.listed.stream().allMatch(each -> each == 0 || isPrinted(each)));
  }

  private boolean isPrinted(long amount) {
    return printed.contains("" + Math.abs(amount));
  }

  private List<BankMessage> sent(Kind kind) {
    return snapshots.traffic.sent(kind).stream().map(each -> each.message().content()).toList();
  }
}
