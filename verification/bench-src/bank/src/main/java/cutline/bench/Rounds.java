package cutline.bench;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;

/** One value for each round of a measurement. */
record Rounds(List<Double> values) {

  /** The z-score for a 95% confidence interval. */
  private static final double Z = 1.96;

  /**
   * Measures each side once per round, so that changes in the machine's speed affect all sides. The
   * order is shuffled, so that no side always follows the same one.
   */
  static List<Rounds> alternate(long count, List<Callable<Double>> sides) throws Exception {
    List<Rounds> all = sides.stream().map(_ -> new Rounds(new ArrayList<>())).toList();
    List<Integer> order = new ArrayList<>(IntStream.range(0, sides.size()).boxed().toList());
    Random random = new Random(1);
    for (long round = 0; round < count; round++) {
      Collections.shuffle(order, random);
      for (int side : order) {
        all.get(side).values.add(sides.get(side).call());
      }
    }
    return all;
  }

  static Rounds of(long count, Callable<Double> measurement) throws Exception {
    return alternate(count, List.of(measurement)).getFirst();
  }

  /** Combines the values that were measured in the same round. */
  Rounds with(Rounds other, BinaryOperator<Double> combine) {
    return new Rounds(
        IntStream.range(0, values.size())
            .mapToObj(i -> combine.apply(values.get(i), other.values.get(i)))
            .toList());
  }

  Rounds dividedBy(Rounds other) {
    return with(other, (a, b) -> a / b);
  }

  double sum() {
    return values.stream().mapToDouble(each -> each).sum();
  }

  double median() {
    return (rank((values.size() - 1) / 2) + rank(values.size() / 2)) / 2;
  }

  /**
   * Returns the lower end of the median's 95% confidence interval. The interval is based on order
   * statistics, so it is valid for any distribution (Conover 1999, section 3.2).
   */
  double low() {
    return rank(outliers());
  }

  double high() {
    return rank(values.size() - 1 - outliers());
  }

  private int outliers() {
    return Math.max(0, (int) ((values.size() + 1 - Z * Math.sqrt(values.size())) / 2) - 1);
  }

  private double rank(int index) {
    return values.stream().sorted().toList().get(index);
  }
}
