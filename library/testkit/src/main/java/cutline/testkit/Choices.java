package cutline.testkit;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run's random decisions, any of which can be left out. A decision's numbers follow from the
 * seed, the latest request, its name, and how often that name has been used since the request. So
 * leaving one out hardly changes the others.
 */
final class Choices {

  /** What a run can leave out, in the order in which the {@link Shrinker} tries it. */
  enum Kind {
    REQUEST,
    DELAY,
    FAULT,
    GAP,
    SNAPSHOT;

    String letter() {
      return name().substring(0, 1).toLowerCase(Locale.ROOT);
    }
  }

  /** Something that may happen. A request's id is its number, and any other id is a hash. */
  record Choice(Kind kind, int id) {

    static Choice parse(String word) {
      Kind kind =
          Stream.of(Kind.values())
              .filter(each -> word.startsWith(each.letter()))
              .findAny()
              .orElseThrow();
      return new Choice(kind, Integer.parseInt(word.substring(1), Character.MAX_RADIX));
    }

    @Override
    public String toString() {
      return kind.letter() + Integer.toString(id, Character.MAX_RADIX);
    }
  }

  /** Five digits in a {@link Choice}'s text. */
  private static final int ID_BITS = 25;

  final long seed;

  /** A run that allows only these goes exactly like this one. */
  final Set<Choice> made = new LinkedHashSet<>();

  private final Predicate<Choice> isAllowed;
  private final Map<Object, Integer> uses = new HashMap<>();
  private long requestSeed;

  Choices(long seed, Predicate<Choice> isAllowed) {
    this.seed = seed;
    this.isAllowed = isAllowed;
    beginRequest(-1);
  }

  /** Reads a seed, or the result of {@link #toString}. */
  static Choices parse(String run) {
    try {
      String[] parts = run.split(":", 2);
      long seed = Long.parseLong(parts[0]);
      if (parts.length == 1) {
        return new Choices(seed, choice -> true);
      }
      var words = Stream.of(parts[1].split(" ", -1)).filter(word -> !word.isEmpty());
      return new Choices(seed, words.map(Choice::parse).collect(Collectors.toSet())::contains);
    } catch (NumberFormatException | NoSuchElementException e) {
      throw new IllegalArgumentException(
          "'%s' isn't a run: copy one from a failure's text, or pass a seed".formatted(run), e);
    }
  }

  void beginRequest(int number) {
    requestSeed = mix(mix(seed) + number);
    uses.clear();
  }

  /** The name's hash code must be the same in every JVM, like that of a list of strings. */
  SplittableRandom numbers(Object name) {
    return new SplittableRandom(
        mix(mix(requestSeed + name.hashCode()) + uses.merge(name, 1, Integer::sum)));
  }

  /**
   * Uses the next of these numbers to decide whether something happens. If it does, returns the
   * numbers for its details.
   */
  @Nullable Random maybe(Kind kind, SplittableRandom numbers, double probability) {
    long number = numbers.nextLong();
    boolean isDue = new SplittableRandom(number).nextDouble() < probability;
    return isDue && allows(new Choice(kind, (int) (number >>> (Long.SIZE - ID_BITS))))
        ? new Random(number)
        : null;
  }

  boolean allows(Choice choice) {
    if (!isAllowed.test(choice)) {
      return false;
    }
    made.add(choice);
    return true;
  }

  private static long mix(long number) {
    return new SplittableRandom(number).nextLong();
  }

  @Override
  public String toString() {
    return made.stream().map(Choice::toString).collect(Collectors.joining(" ", seed + ":", ""));
  }
}
