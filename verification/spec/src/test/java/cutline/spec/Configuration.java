package cutline.spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A row of {@code systems.txt}.
 *
 * @param model the {@code .tla} file
 * @param text the row as TLC reads it
 */
record Configuration(String name, String model, String text) {

  private static final String ALL_LAWS =
      """
      INVARIANTS
        TypeOK MoneyConserved AppliedOnce NothingLost DurableBeforeSent
        CutConsistent SnapshotExact PartsKept DecidedOnce NoFalseAlarm NoRecordingLeft SnapshotEnds
      PROPERTIES
        DecisionStands IdUnique\
      """;

  static List<Configuration> all() throws IOException {
    List<Configuration> all = new ArrayList<>();
    List<String> heading = List.of();
    for (String line : Files.readAllLines(Path.of("systems.txt"))) {
      List<String> row = List.of(line.split(" *\\| *", -1));
      if (row.getFirst().endsWith(".tla")) {
        heading = row;
      } else if (!line.isBlank() && !line.startsWith("#")) {
        all.add(of(heading, row));
      }
    }
    return all;
  }

  private static Configuration of(List<String> heading, List<String> row) {
    StringBuilder text = new StringBuilder("INIT Init\nNEXT Next\nCONSTANTS\n");
    for (int column = 1; column < heading.size() - 1; column++) {
      text.append("  %s = %s\n".formatted(heading.get(column), row.get(column)));
    }
    text.append(row.getLast().equals("all") ? ALL_LAWS : row.getLast());
    return new Configuration(row.getFirst(), heading.getFirst(), text.toString());
  }

  static Configuration named(String name) throws IOException {
    return all().stream().filter(each -> each.name.equals(name)).findFirst().orElseThrow();
  }

  /** Returns the rows of one kind, such as {@code goals}, for all models. */
  static List<Configuration> ofKind(String kind) throws IOException {
    return all().stream().filter(each -> each.name.contains(kind + "/")).toList();
  }

  /** Returns the law that a mistake must break, or that says that a goal is never reached. */
  String lastLaw() {
    return text.substring(text.lastIndexOf(' ') + 1);
  }

  @Override
  public String toString() {
    return name;
  }
}
