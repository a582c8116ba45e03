package cutline.core;

import static cutline.core.Invariant.check;

import java.util.List;
import java.util.TreeSet;

/**
 * The numbers of one initiator's decided snapshots. All numbers up to a floor are decided. Decided
 * numbers above the floor are stored one by one, because snapshots can be decided out of order.
 */
final class DecidedNumbers {

  private final int span;
  private long floor;
  private final TreeSet<Long> above = new TreeSet<>();

  DecidedNumbers(int span, MachineState.Decisions state) {
    this.span = span;
    floor = state.upTo();
    above.addAll(state.above());
  }

  boolean contains(long number) {
    return number <= floor || above.contains(number);
  }

  /** Returns false if the number is so high that a correct initiator can't have used it yet. */
  boolean isPlausible(long number) {
    return number - floor <= span;
  }

  void add(long number) {
    if (contains(number)) {
      return;
    }
    above.add(number);
    while (above.remove(floor + 1)) {
      floor++;
    }
  }

  void addUpTo(long number) {
    if (number > floor) {
      floor = number;
      above.removeIf(each -> each <= number);
      while (above.remove(floor + 1)) {
        floor++;
      }
    }
  }

  long count() {
    return floor + above.size();
  }

  long floor() {
    return floor;
  }

  MachineState.Decisions state() {
    return new MachineState.Decisions(floor, List.copyOf(above));
  }

  void checkInvariants() {
    check(above.isEmpty() || above.first() - 1 > floor, "the floor is as high as possible");
  }
}
