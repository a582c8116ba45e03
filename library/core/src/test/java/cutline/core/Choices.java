package cutline.core;

import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;

/** Determines the order of events in a run of a {@link Network}. */
interface Choices {

  enum Step {
    SEND,
    DELIVER,
    CONTROL,
    INITIATE,
    ABORT,
    RESTART
  }

  int below(int bound);

  Step oneOf(Set<Step> steps);

  /** Returns how much of its balance a process sends. */
  default int amount(int balance) {
    return balance == 1 ? 1 : 1 + below(balance);
  }

  /** Returns whether the run can end here, because other runs cover everything that follows. */
  default boolean isExplored(Network network) {
    return false;
  }

  /**
   * Returns random choices that prefer some kinds of steps. The preferences are also random, so
   * channels fill up in some runs and stay nearly empty in others.
   */
  static Choices random(RandomGenerator random) {
    int send = random.nextInt(5, 50);
    int deliver = random.nextInt(5, 50);
    int control = random.nextInt(1, 50);
    int initiate = random.nextInt(1, 5);
    ToIntFunction<Step> weight =
        step ->
            switch (step) {
              case SEND -> send;
              case DELIVER -> deliver;
              case CONTROL -> control;
              case INITIATE -> initiate;
              case ABORT, RESTART -> 1;
            };
    return new Choices() {
      @Override
      public int below(int bound) {
        return random.nextInt(bound);
      }

      @Override
      public Step oneOf(Set<Step> steps) {
        int rest = random.nextInt(steps.stream().mapToInt(weight).sum());
        for (Step step : steps) {
          rest -= weight.applyAsInt(step);
          if (rest < 0) {
            return step;
          }
        }
        throw new AssertionError("no step chosen");
      }
    };
  }
}
