package cutline.grader.judge;

import cutline.grader.judge.Part.Transfer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Which transfers a branch counted in its recorded balance, and which in its channels.
 *
 * <p>A branch returns only sums, so this is a guess. But transfers have so many different amounts
 * that two sets of them rarely have the same sum.
 */
record Explanation(Set<Transfer> inBalance, Set<Transfer> inChannels) {

  /** How many transfers a branch can mix up with its markers. */
  private static final int MAX_MIXED_UP = 3;

  /** How many transfers after its cut a branch can count by mistake. */
  private static final int MAX_LATER = 100;

  /** How many transfers in each channel a branch can handle too late, or lose. */
  private static final int MAX_WAITING = 20;

  /**
   * Finds an explanation for what the branch returned. There is none if the branch lost money, for
   * example.
   */
  static Optional<Explanation> of(Part part) {
    return balance(part)
        .flatMap(inBalance ->
            channels(part, inBalance)
                .filter(transfers -> sum(transfers, Transfer::amount) == part.channels)
                .findFirst()
                .map(inChannels -> new Explanation(inBalance, inChannels)));
  }

  /** Finds transfers that add up to the returned balance. */
  static Optional<Set<Transfer>> balance(Part part) {
    long change = part.balance - part.opening;
    return balances(part, change)
        .filter(transfers -> sum(transfers, Transfer::change) == change)
        .findFirst();
  }

  /** Finds a mistake that the balance shows by itself, whatever the channels contain. */
  static Optional<Fault> balanceFault(Part part) {
    return balance(part)
        .flatMap(inBalance -> new Explanation(inBalance, Set.of()).fault(part))
        .filter(fault -> fault.mistake() != Mistake.NOT_RECORDED);
  }

  /** Returns what a branch without mistakes would have counted. */
  static Explanation right(Part part) {
    Set<Transfer> inBalance =
        select(
            part, each -> each.isBeforeMarker() && (!each.isArrival() || each.index() < part.cut));
    return new Explanation(
        inBalance,
        select(
            part,
            each ->
                each.isArrival()
                    && each.isBeforeMarker()
                    && each.index() > part.cut
                    && each.index() < part.end));
  }

  /** Returns the same explanation, except that the branch has lost these transfers. */
  Explanation without(Collection<Transfer> lost) {
    return new Explanation(without(inBalance, lost), without(inChannels, lost));
  }

  /** Names a transfer that the branch miscounted, if any. */
  Optional<Fault> fault(Part part) {
    return part.transfers.stream()
        .flatMap(each -> mistake(part, each).map(mistake -> mistake.fault(part, each)).stream())
        .min(Comparator.comparing(Fault::mistake));
  }

  private Optional<Mistake> mistake(Part part, Transfer transfer) {
    boolean isCounted = inBalance.contains(transfer);
    boolean isRecorded = inChannels.contains(transfer);
    if (!transfer.isArrival()) {
      return isCounted == transfer.isBeforeMarker()
          ? Optional.empty()
          : Optional.of(isCounted ? Mistake.SENT_AFTER_MARKER : Mistake.SENT_BEFORE_SUBTRACTED);
    }
    if (isCounted && transfer.index() > part.cut) {
      return Optional.of(Mistake.BALANCE_CHANGED);
    }
    if (isCounted && isRecorded) {
      return Optional.of(Mistake.COUNTED_TWICE);
    }
    if (transfer.isBeforeMarker() == (isCounted || isRecorded)) {
      return Optional.empty();
    }
    return Optional.of(
        transfer.isBeforeMarker() ? Mistake.NOT_RECORDED : Mistake.RECORDED_TOO_LONG);
  }

  private static long sum(Collection<Transfer> transfers, ToLongFunction<Transfer> value) {
    return transfers.stream().mapToLong(value).sum();
  }

  /** Returns the sets of transfers that the balance may include, the most likely ones first. */
  private static Stream<Set<Transfer>> balances(Part part, long change) {
    Set<Transfer> atCut = right(part).inBalance();
    Set<Transfer> atEnd = select(part, each -> each.index() < part.end);
    List<Transfer> earlier = atCut.stream().filter(each -> !each.isArrival()).toList().reversed();
    List<Transfer> later =
        part.transfers.stream().filter(each -> !each.isArrival() && !atCut.contains(each)).toList();
    return Stream.of(
            Stream.of(without(atCut, waiting(atCut, sum(atCut, Transfer::change) - change))),
            mixedUp(earlier).map(sent -> without(atCut, sent)),
            mixedUp(later).map(sent -> with(atCut, sent)),
            // a balance from a later time
            later(part).map(last -> select(part, each -> each.index() <= last.index())),
            // the balance when the branch returned it, without money that was still waiting
            Stream.of(without(atEnd, waiting(atEnd, sum(atEnd, Transfer::change) - change))),
            // a balance to which money was added later
            later(part)
                .map(last ->
                    with(
                        atCut,
                        select(part, each -> each.isArrival() && each.index() <= last.index()))))
        .flatMap(sets -> sets);
  }

  private static Stream<Transfer> later(Part part) {
    return part.transfers.stream()
        .filter(each -> each.index() > part.cut && each.index() < part.end)
        .limit(MAX_LATER);
  }

  private static Stream<List<Transfer>> mixedUp(List<Transfer> sent) {
    return IntStream.rangeClosed(1, Math.min(MAX_MIXED_UP, sent.size()))
        .mapToObj(count -> sent.subList(0, count));
  }

  /**
   * Returns the last arrivals of each channel that add up to {@code sum}. The branch may not have
   * handled them yet when it recorded its balance. Returns nothing if no arrivals match.
   */
  private static List<Transfer> waiting(Set<Transfer> transfers, long sum) {
    return first(List.copyOf(transfers).reversed(), sum).orElse(List.of());
  }

  /** Returns arrivals that add up to {@code sum}, and are the first in their channels. */
  private static Optional<List<Transfer>> first(List<Transfer> transfers, long sum) {
    Map<String, List<Transfer>> channels = new LinkedHashMap<>();
    for (Transfer each : transfers) {
      if (each.isArrival()) {
        List<Transfer> channel = channels.computeIfAbsent(each.peer(), _ -> new ArrayList<>());
        if (channel.size() < MAX_WAITING) {
          channel.add(each);
        }
      }
    }
    return firstOf(List.copyOf(channels.values()), sum);
  }

  private static Optional<List<Transfer>> firstOf(List<List<Transfer>> channels, long sum) {
    if (sum == 0) {
      return Optional.of(List.of());
    }
    if (sum < 0 || channels.isEmpty()) {
      return Optional.empty();
    }
    List<Transfer> first = channels.getFirst();
    long left = sum;
    for (int count = 0; left >= 0; left -= first.get(count++).amount()) {
      List<Transfer> taken = first.subList(0, count);
      Optional<List<Transfer>> rest = firstOf(channels.subList(1, channels.size()), left);
      if (rest.isPresent()) {
        return Optional.of(Stream.concat(taken.stream(), rest.get().stream()).toList());
      }
      if (count == first.size()) {
        break;
      }
    }
    return Optional.empty();
  }

  /** Returns the sets of transfers that the channels may include, the most likely ones first. */
  private static Stream<Set<Transfer>> channels(Part part, Set<Transfer> inBalance) {
    List<Transfer> arrivals = part.transfers.stream().filter(Transfer::isArrival).toList();
    Set<Transfer> right =
        select(
            part, each -> each.isArrival() && each.isBeforeMarker() && !inBalance.contains(each));
    Map<String, Transfer> newest = new LinkedHashMap<>();
    right.forEach(each -> newest.put(each.peer(), each));
    long missing = sum(right, Transfer::amount) - part.channels;
    return Stream.of(
            Stream.of(right, Set.copyOf(newest.values())),
            run(List.copyOf(right), missing).map(run -> without(right, run)),
            run(arrivals.stream().filter(each -> !each.isBeforeMarker()).toList(), -missing)
                .map(run -> with(right, run)),
            run(arrivals.stream().filter(inBalance::contains).toList().reversed(), -missing)
                .map(run -> with(right, run)),
            run(arrivals.stream().filter(each -> each.index() > part.cut).toList(), part.channels)
                .map(run -> with(Set.of(), run)))
        .flatMap(sets -> sets);
  }

  /** Returns the first transfers in a row that add up to {@code sum}, if any. */
  private static Stream<List<Transfer>> run(List<Transfer> transfers, long sum) {
    long current = 0;
    int start = 0;
    for (int end = 0; end <= transfers.size(); end++) {
      while (current > sum && start < end) {
        current -= transfers.get(start++).amount();
      }
      if (current == sum && start < end) {
        return Stream.of(transfers.subList(start, end));
      }
      if (end < transfers.size()) {
        current += transfers.get(end).amount();
      }
    }
    return Stream.empty();
  }

  private static Set<Transfer> select(Part part, Predicate<Transfer> wanted) {
    Set<Transfer> selected = new LinkedHashSet<>();
    part.transfers.stream().filter(wanted).forEach(selected::add);
    return selected;
  }

  private static Set<Transfer> with(Set<Transfer> set, Collection<Transfer> more) {
    Set<Transfer> larger = new LinkedHashSet<>(set);
    larger.addAll(more);
    return larger;
  }

  private static Set<Transfer> without(Set<Transfer> set, Collection<Transfer> less) {
    Set<Transfer> smaller = new LinkedHashSet<>(set);
    less.forEach(smaller::remove);
    return smaller;
  }
}
