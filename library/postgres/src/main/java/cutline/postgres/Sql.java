package cutline.postgres;

import java.util.ArrayList;
import java.util.List;

/** One or more statements, with a parameter for each question mark. */
record Sql(String text, List<Object> parameters) {

  static Sql of(String text, Object... parameters) {
    return new Sql(text, List.of(parameters));
  }

  /** Runs a block of PL/pgSQL, which takes no parameters and returns no rows. */
  static Sql block(String code) {
    return of("DO " + literal(code));
  }

  static String identifier(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /** Quotes text for the few places that can't take a parameter. */
  static String literal(String text) {
    String quoted = "'" + text.replace("'", "''") + "'";
    return text.contains("\\") ? "E" + quoted.replace("\\", "\\\\") : quoted;
  }

  Sql then(Sql next) {
    List<Object> all = new ArrayList<>(parameters);
    all.addAll(next.parameters);
    return new Sql(text + ";" + next.text, all);
  }
}
