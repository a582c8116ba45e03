package cutline.core;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A model checker for the production code: a depth-first search through all states of a small
 * {@link Network}. Each run repeats the previous run's choices up to the last one that has an
 * alternative, and ends when it reaches a known state.
 */
final class EverySchedule implements Choices {

  private final List<Integer> chosen = new ArrayList<>();
  private final List<Integer> bounds = new ArrayList<>();
  private final Set<UUID> states = new HashSet<>();
  private int position;

  private EverySchedule() {}

  /** Returns the number of distinct states. */
  static int run(Consumer<Choices> system) {
    EverySchedule choices = new EverySchedule();

    do {
      choices.position = 0;
      system.accept(choices);

    } while (choices.next());
    return choices.states.size();
  }

  private boolean next() {
    while (!chosen.isEmpty()) {
      int last = chosen.size() - 1;
      if (chosen.get(last) + 1 < bounds.get(last)) {
        chosen.set(last, chosen.get(last) + 1);
        return true;
      }
      chosen.removeLast();
      bounds.removeLast();
    }
    return false;
  }

  @Override
  public int below(int bound) {
    if (position == chosen.size()) {
      chosen.add(0);
      bounds.add(bound);
    }
    return chosen.get(position++);
  }

  @Override
  public Step oneOf(Set<Step> steps) {
    return List.copyOf(steps).get(below(steps.size()));
  }

  /** The algorithm never looks at amounts, so one is enough. */
  @Override
  public int amount(int balance) {
    return 1;
  }

  /** Keeps only a 122-bit hash of each state, to save memory. */
  @Override
  public boolean isExplored(Network network) {
    return position == chosen.size()
        && !states.add(UUID.nameUUIDFromBytes(network.state().getBytes(StandardCharsets.UTF_8)));
  }
}
