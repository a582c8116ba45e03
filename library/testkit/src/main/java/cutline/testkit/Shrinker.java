package cutline.testkit;

import cutline.testkit.Choices.Choice;
import cutline.testkit.Choices.Kind;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a short run that fails like a long one, by leaving out its choices in halves, quarters
 * and so on (delta debugging: Zeller and Hildebrandt 2002).
 */
final class Shrinker<S, M> {

  /** Counted rather than timed, so that every machine reports the same run. */
  private static final long MAX_EVENTS = 300_000;

  /** A call, with its commit, takes as long as several other events. */
  private static final int EVENTS_PER_STEP = 4;

  private static final int SHORT_ENOUGH = 20;

  /** This many calls without a break count as the endless loop. The result is checked in full. */
  private static final int LOOP_LIMIT = 500;

  /** Longer arguments for {@link TestSystem#replay} would be a nuisance to copy. */
  private static final int MAX_ARGUMENT = 400;

  private final World<S, M> original;
  private final Failure failure;
  private final Consumer<Scenario<S, M>> setUp;
  private long events;
  private boolean keepsRequests;

  Shrinker(World<S, M> original, Consumer<Scenario<S, M>> setUp) {
    this.original = original;
    this.failure = Objects.requireNonNull(original.failure);
    this.setUp = setUp;
  }

  /** Returns the error that tells the shortest story, and how to repeat it. */
  AssertionError report() {
    long seed = original.choices.seed;
    String difference = difference(repeat(new Choices(seed, choice -> true)));
    if (difference != null) {
      return explain(
          original,
          "The code isn't deterministic, so this run can't be shortened or repeated. A second run of the seed "
              + difference);
    }
    World<S, M> shortest = repeat(Choices.parse(search().choices.toString()));
    String longRun = "call TestSystem.replay(codec, \"%d\", setUp)".formatted(seed);
    if (!failure.isLike(shortest.failure) || shortest.choices.made.equals(original.choices.made)) {
      return explain(original, "To repeat this run, %s.".formatted(longRun));
    }
    String argument = shortest.choices.toString();
    return explain(
        shortest,
        "Seed %d failed after %d steps, and this simpler run fails in the same way. "
                .formatted(seed, original.steps.count())
            + (argument.length() > MAX_ARGUMENT
                ? "To repeat the long run, %s.".formatted(longRun)
                : "To repeat it, call TestSystem.replay(codec, \"%s\", setUp)."
                    .formatted(argument)));
  }

  private AssertionError explain(World<S, M> world, String advice) {
    AssertionError error = Objects.requireNonNull(world.failure).error();
    String text = "Seed %d: %s\n%s".formatted(original.choices.seed, error.getMessage(), advice);
    return new AssertionError(text, error.getCause());
  }

  /** Returns where a second run parts from the original; {@code null} if it doesn't. */
  private @Nullable String difference(World<S, M> second) {
    List<String> ours = original.steps.last(Steps.MAX_KEPT, Long.MAX_VALUE);
    List<String> theirs = second.steps.last(Steps.MAX_KEPT, Long.MAX_VALUE);
    for (int i = 0; i < Math.max(ours.size(), theirs.size()); i++) {
      String our = i < ours.size() ? ours.get(i) : "its end";
      String their = i < theirs.size() ? theirs.get(i) : "its end";
      // An object without toString, such as an array, prints an arbitrary hash code.
      if (!our.replaceAll("@\\p{XDigit}+", "").equals(their.replaceAll("@\\p{XDigit}+", ""))) {
        return "had\n  %s\ninstead of\n  %s".formatted(their, our);
      }
    }
    return failure.isLike(second.failure) ? null : "had the same steps, but another outcome.";
  }

  /** If the story stays long, another seed may tell a shorter one with as few requests. */
  private World<S, M> search() {
    long seed = original.choices.seed;
    // If the same rule is broken without any request, in whatever way, it counts on them.
    Failure empty = repeat(new Choices(seed, choice -> false)).failure;
    keepsRequests = empty != null && empty.kind().equals(failure.kind());
    World<S, M> best = shrink(original);
    while (!keepsRequests && best.length() > SHORT_ENOUGH && events < MAX_EVENTS) {
      int requests = made(best, Kind.REQUEST).size();
      Predicate<Choice> isEarly = choice -> choice.kind() != Kind.REQUEST || choice.id() < requests;
      World<S, M> other = attempt(++seed, isEarly, original);
      other = other == null ? best : shrink(other);
      best = other.length() < best.length() ? other : best;
    }
    return best;
  }

  private World<S, M> shrink(World<S, M> start) {
    World<S, M> best = start;
    for (int before = Integer.MAX_VALUE; best.choices.made.size() < before; ) {
      before = best.choices.made.size();
      for (Kind kind : Kind.values()) {
        best = kind == Kind.REQUEST && keepsRequests ? best : leaveOut(best, kind);
      }
    }
    return best;
  }

  private World<S, M> leaveOut(World<S, M> start, Kind kind) {
    World<S, M> best = start;
    for (int size = made(best, kind).size(); size > 0; size /= 2) {
      List<Choice> candidates = made(best, kind);
      for (int end = candidates.size(); end > 0 && events < MAX_EVENTS; end -= size) {
        Set<Choice> kept = new HashSet<>(best.choices.made);
        candidates.subList(Math.max(0, end - size), end).forEach(kept::remove);
        if (kept.size() < best.choices.made.size()) {
          best = Objects.requireNonNullElse(attempt(best.choices.seed, kept::contains, best), best);
        }
      }
    }
    return best;
  }

  private static List<Choice> made(World<?, ?> world, Kind kind) {
    return world.choices.made.stream().filter(choice -> choice.kind() == kind).toList();
  }

  /** Returns a run if it fails in the same way, and is no longer than the best run so far. */
  private @Nullable World<S, M> attempt(long seed, Predicate<Choice> isAllowed, World<S, M> best) {
    World<S, M> world = newWorld(new Choices(seed, isAllowed));
    world.stepLimit = 2 * best.steps.count(); // Without a crash, there are more heartbeats.
    if (failure.kind().equals(World.LOOP)) {
      world.loopLimit = LOOP_LIMIT;
      world.stepLimit = Long.MAX_VALUE;
    }
    Run.make(world, setUp);
    events += EVENTS_PER_STEP * (1 + world.steps.count()) + world.scheduler.events();
    return failure.isLike(world.failure) && world.length() <= best.length() ? world : null;
  }

  private World<S, M> repeat(Choices choices) {
    World<S, M> world = newWorld(choices);
    Run.make(world, setUp);
    return world;
  }

  private World<S, M> newWorld(Choices choices) {
    World<S, M> world = new World<>(original.codec, choices, new Tally());
    world.tally.hasWarned = true;
    return world;
  }
}
