package cutline.grader.judge;

import cutline.grader.traffic.Round;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bank's grade. Its components are the fields of {@code cutline.grade/4}: see docs/formats.md.
 *
 * @param score the points of the properties that passed
 * @param maxScore the points of all properties that were tested
 * @param reason why the bank can't be graded, or {@code null} if it can
 * @param review why a person should read the bank's code, or {@code null} if every property was
 *     judged on enough evidence
 */
public record Grade(
    String schema,
    Outcome outcome,
    int score,
    int maxScore,
    @Nullable String reason,
    List<Mark> properties,
    List<Row> rounds,
    List<Finding> mistakes,
    @Nullable String review,
    List<String> notes) {

  static final String UNGRADABLE = "the bank can't be graded";

  /** A property's outcome. The {@code reason} is {@code null} unless it wasn't judged. */
  public record Mark(Property property, Outcome outcome, @Nullable String reason) {

    public int points() {
      return outcome == Outcome.PASSED ? property.points : 0;
    }
  }

  /** What happened in a round. */
  public record Row(Round round, int branches, int snapshots, int exact, String evidence) {}

  /**
   * A kind of mistake, with a {@code sentence} about its first case, and the end of that program's
   * error {@code output}.
   */
  public record Finding(
      Mistake mistake,
      Property property,
      String program,
      String sentence,
      List<String> output,
      List<Round> rounds,
      int count) {

    Finding with(Finding next) {
      List<Round> all = Stream.concat(rounds.stream(), next.rounds.stream()).distinct().toList();
      return new Finding(mistake, property, program, sentence, output, all, count + next.count);
    }
  }

  static Grade of(
      @Nullable String reason,
      List<Mark> properties,
      List<Row> rounds,
      List<Finding> mistakes,
      List<String> reviews,
      List<String> notes) {
    int score = properties.stream().mapToInt(Mark::points).sum();
    int maxScore = properties.stream().mapToInt(mark -> mark.property.points).sum();
    Outcome otherwise = score == maxScore && score > 0 ? Outcome.PASSED : Outcome.NOT_JUDGED;
    return new Grade(
        "cutline.grade/4",
        mistakes.isEmpty() ? otherwise : Outcome.FAILED,
        score,
        maxScore,
        reason,
        properties,
        rounds,
        mistakes,
        reviews.isEmpty() ? null : String.join(" and ", reviews),
        notes);
  }

  /** Returns the grade of a bank for which none of these rounds could run. */
  public static Grade ungradable(List<Round> rounds, String reason) {
    return new Results(rounds).grade().with(reason, List.of());
  }

  /** Returns this grade with one more note. */
  public Grade withNote(String note) {
    return with(reason, Stream.concat(notes.stream(), Stream.of(note)).toList());
  }

  private Grade with(@Nullable String reason, List<String> notes) {
    return new Grade(
        schema, outcome, score, maxScore, reason, properties, rounds, mistakes, review, notes);
  }
}
