package cutline.grader;

import cutline.grader.judge.Grade;
import cutline.grader.judge.Grade.Finding;
import cutline.grader.judge.Grade.Mark;
import cutline.grader.judge.Grade.Row;
import cutline.grader.judge.Outcome;
import cutline.grader.judge.Property;
import cutline.runtime.encoding.Untrusted;
import cutline.trace.EventJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    lines.add(TABLE.formatted("round", "branches", "snapshots", "exact", "evidence"));
    for (Row row : grade.rounds()) {
      lines.add(
          TABLE.formatted(
              row.round().title, row.branches(), row.snapshots(), row.exact(), row.evidence()));
    }
    lines.add("");
    if (grade.reason() == null || !grade.mistakes().isEmpty()) {
      for (Mark mark : grade.properties()) {
        String sign =
            switch (mark.outcome()) {
              case PASSED -> "✓";
              case FAILED -> "✗";
              case NOT_JUDGED -> "?";
            };
        lines.add(
            "%s %-32s  %d of %d"
                .formatted(sign, mark.property().title, mark.points(), mark.property().points));
        details(mark).forEach(line -> lines.add("    " + line));
      }
      lines.add("A test can miss races, so check the bank's locking yourself.");
      if (grade.review() != null) {
        lines.add("A person should read this bank: " + grade.review());
      }
    } else {
      lines.add(
          "A bank with any protocol can log its events for `cutline check`: see "
              + "docs/teach/guide.md#your-own-system");
    }
    grade.notes().forEach(note -> lines.add("Note: " + note));
    lines.add(summary());
    return lines;
  }

  private List<String> details(Mark mark) {
    List<String> lines = new ArrayList<>();
    for (Finding finding : grade.mistakes()) {
      if (finding.property() == mark.property()) {
        lines.add(
            "in the round \"%s\": %s"
                .formatted(finding.rounds().getFirst().title, finding.sentence()));
        finding.output().forEach(line -> lines.add("  " + finding.program() + " | " + line));
      }
    }
    return mark.reason() == null ? lines : List.of("Not judged: " + mark.reason());
  }

  String summary() {
    int open =
        grade.properties().stream()
            .filter(mark -> mark.outcome() == Outcome.NOT_JUDGED)
            .mapToInt(mark -> mark.property().points)
            .sum();
    List<String> titles = new ArrayList<>();
    grade.mistakes().forEach(finding -> titles.add(finding.mistake().title));
    if (grade.reason() != null) {
      titles.add("can't be graded: " + grade.reason());
    }
    if (open == grade.maxScore()) {
      return titles.isEmpty() ? "not judged" : titles.getFirst();
    }
    return "%d of %d points".formatted(grade.score(), grade.maxScore())
        + (open == 0 ? "" : ", %d not judged".formatted(open))
        + (titles.isEmpty() ? "" : ": " + String.join("; ", titles));
  }

  /** Returns the grade as one line of JSON. */
  public String json() {
    return EventJson.text(grade);
  }

  /**
   * Returns Gradescope's {@code results.json}. A property that wasn't judged has no score and no
   * status.
   */
  public String gradescope() {
    List<Map<String, Object>> tests = new ArrayList<>();
    for (Mark mark : grade.properties()) {
      Map<String, Object> test =
          new TreeMap<>(
              Map.of("name", mark.property().title, "output", String.join("\n", details(mark))));
      if (mark.outcome() != Outcome.NOT_JUDGED) {
        test.putAll(
            Map.of(
                "status",
                mark.outcome(),
                "max_score",
                mark.property().points,
                "score",
                mark.points()));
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

  static String csvHeader() {
    return Stream.of(Property.values())
        .map(Property::toString)
        .collect(Collectors.joining(",", "submission,outcome,score,", ",summary,review"));
  }

  /** If nothing was judged, the score is empty, so that nobody takes it for 0 points. */
  String csvRow(String submission) {
    List<String> remarks = new ArrayList<>(List.of(summary()));
    remarks.addAll(grade.notes());
    boolean hasScore = grade.score() > 0 || grade.outcome() == Outcome.FAILED;
    Map<Property, Outcome> outcomes =
        grade.properties().stream().collect(Collectors.toMap(Mark::property, Mark::outcome));
    String properties =
        Stream.of(Property.values())
            .map(each -> outcomes.getOrDefault(each, Outcome.NOT_JUDGED).toString())
            .collect(Collectors.joining(","));
    return "%s,%s,%s,%s,%s,%s"
        .formatted(
            cell(submission),
            grade.outcome(),
            hasScore ? grade.score() : "",
            properties,
            cell(String.join(". ", remarks)),
            Objects.requireNonNullElse(grade.review(), ""));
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
