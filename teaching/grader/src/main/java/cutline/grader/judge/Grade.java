package cutline.grader.judge;

import cutline.grader.traffic.Round;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bank's grade. Its components are the fields of {@code cutline.grade/2}: see docs/formats.md.
 *
 * @param score the number of rounds that passed
 * @param maxScore the number of rounds that were asked for
 * @param reason why the bank can't be graded, or {@code null} if it can
 */
public record Grade(
    String schema,
    Outcome outcome,
    int score,
    int maxScore,
    @Nullable String reason,
    List<Row> rounds,
    List<Finding> mistakes,
    List<String> notes) {

  static final String UNGRADABLE = "the bank can't be graded";

  /** A round's outcome. The {@code reason} is {@code null} unless the round wasn't judged. */
  public record Row(
      Round round,
      Outcome outcome,
      @Nullable String reason,
      int branches,
      int snapshots,
      int exact,
      int withMoneyInFlight) {

    static Row skipped(Round round, String reason) {
      return new Row(round, Outcome.NOT_JUDGED, reason, round.branches, 0, 0, 0);
    }
  }

  /**
   * A kind of mistake, with a {@code sentence} about its first case, and the end of that program's
   * error {@code output}.
   */
  public record Finding(
      Mistake mistake,
      String program,
      String sentence,
      List<String> output,
      List<Round> rounds,
      int count) {

    Finding with(Finding next) {
      List<Round> all = Stream.concat(rounds.stream(), next.rounds.stream()).distinct().toList();
      return new Finding(mistake, program, sentence, output, all, count + next.count);
    }
  }

  static Grade of(
      @Nullable String reason, List<Row> rounds, List<Finding> mistakes, List<String> notes) {
    int score = (int) rounds.stream().filter(row -> row.outcome == Outcome.PASSED).count();
    Outcome otherwise = score == rounds.size() ? Outcome.PASSED : Outcome.NOT_JUDGED;
    return new Grade(
        "cutline.grade/2",
        mistakes.isEmpty() ? otherwise : Outcome.FAILED,
        score,
        rounds.size(),
        reason,
        rounds,
        mistakes,
        notes);
  }

  /** Returns the grade of a bank for which none of these rounds could run. */
  public static Grade ungradable(List<Round> rounds, String reason) {
    return of(
        reason,
        rounds.stream().map(round -> Row.skipped(round, UNGRADABLE)).toList(),
        List.of(),
        List.of());
  }

  /** Returns this grade with one more note. */
  public Grade withNote(String note) {
    return of(reason, rounds, mistakes, Stream.concat(notes.stream(), Stream.of(note)).toList());
  }
}
