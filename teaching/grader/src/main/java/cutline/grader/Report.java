package cutline.grader;

import cutline.grader.judge.Grade;
import cutline.grader.judge.Grade.Finding;
import cutline.grader.judge.Grade.Row;
import cutline.grader.judge.Outcome;
import cutline.grader.traffic.Round;
import cutline.runtime.Untrusted;
import cutline.trace.EventJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Presents a grade as text, JSON or CSV. */
public record Report(Grade grade) {

  private static final String TABLE = "%-34s  %8s  %9s  %5s  %s";

  /** Removes everything from a submission's text that could control a terminal or start a line. */
  static String printable(String text) {
    return Untrusted.line(text).replaceAll("[\\p{Cf}\\p{Cs}]", " ");
  }

  /** Returns the report for the student. Its last line sums it up. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(TABLE.formatted("round", "branches", "snapshots", "exact", "outcome"));
    for (Row row : grade.rounds()) {
      String outcome =
          switch (row.outcome()) {
            case PASSED -> "✓ passed";
            case FAILED -> "✗ failed";
            case NOT_JUDGED -> "? not judged";
          };
      lines.add(
          TABLE.formatted(
              row.round().title, row.branches(), row.snapshots(), row.exact(), outcome));
    }
    lines.add("");
    grade.mistakes().forEach(finding -> lines.addAll(describe(finding)));
    if (grade.reason() == null) {
      grade.rounds().stream()
          .filter(row -> row.reason() != null)
          .forEach(row -> lines.add("? " + row.round().title + ": " + row.reason()));
    } else {
      lines.add(
          "A bank with any protocol can log its events for `cutline check`: see "
              + "docs/teach/guide.md#your-own-system");
    }
    grade.notes().forEach(note -> lines.add("Note: " + note));
    lines.add(summary());
    return lines;
  }

  private static List<String> describe(Finding finding) {
    Stream<String> output =
        finding.output().stream().map(line -> "    " + finding.program() + " | " + line);
    return Stream.concat(Stream.of("✗ " + finding.sentence()), output).toList();
  }

  String summary() {
    long open = grade.rounds().stream().filter(row -> row.outcome() == Outcome.NOT_JUDGED).count();
    List<String> titles = new ArrayList<>();
    grade.mistakes().forEach(finding -> titles.add(finding.mistake().title));
    if (grade.reason() != null) {
      titles.add("can't be graded: " + grade.reason());
    }
    if (open == grade.maxScore()) {
      return titles.isEmpty() ? "not judged" : titles.getFirst();
    }
    return "%d of %d rounds passed".formatted(grade.score(), grade.maxScore())
        + (open == 0 ? "" : ", %d not judged".formatted(open))
        + (titles.isEmpty() ? "" : ": " + String.join("; ", titles));
  }

  /** Returns the grade as one line of JSON. */
  public String json() {
    return EventJson.text(grade);
  }

  /**
   * Returns Gradescope's {@code results.json}. A round that wasn't judged has no score and no
   * status.
   */
  public String gradescope() {
    List<Map<String, Object>> tests = new ArrayList<>();
    for (Row row : grade.rounds()) {
      Map<String, Object> test = new TreeMap<>(Map.of("name", row.round().title));
      if (row.outcome() == Outcome.NOT_JUDGED) {
        test.put("output", "Not judged: " + row.reason());
      } else {
        test.putAll(
            Map.of(
                "status",
                row.outcome(),
                "max_score",
                1,
                "score",
                row.outcome() == Outcome.PASSED ? 1 : 0));
        test.put(
            "output",
            grade.mistakes().stream()
                .filter(each -> each.rounds().contains(row.round()))
                .map(each -> each.mistake().title)
                .collect(Collectors.joining("; ")));
      }
      tests.add(test);
    }
    return EventJson.text(
        new TreeMap<>(
            Map.of(
                "score",
                grade.score(),
                "output",
                String.join("\n", lines()),
                "output_format",
                "text",
                "tests",
                tests)));
  }

  static String csvHeader(List<Round> rounds) {
    return rounds.stream()
        .map(Round::toString)
        .collect(Collectors.joining(",", "submission,outcome,score,", ",summary"));
  }

  /** If no round was judged, the score is empty, so that nobody takes it for 0 points. */
  String csvRow(String submission) {
    List<String> remarks = new ArrayList<>(List.of(summary()));
    remarks.addAll(grade.notes());
    boolean hasScore = grade.score() > 0 || grade.outcome() == Outcome.FAILED;
    String rounds =
        grade.rounds().stream()
            .map(row -> row.outcome().toString())
            .collect(Collectors.joining(","));
    return "%s,%s,%s,%s,%s"
        .formatted(
            cell(submission),
            grade.outcome(),
            hasScore ? grade.score() : "",
            rounds,
            cell(String.join(". ", remarks)));
  }

  /**
   * An apostrophe keeps a spreadsheet from running a formula, even if it splits cells at
   * semicolons.
   */
  private static String cell(String text) {
    return '"'
        + printable(text).replaceAll("(^|;)(?=[ \"]*[-=+@])", "$1'").replace("\"", "\"\"")
        + '"';
  }
}
