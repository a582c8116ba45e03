package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a table, view, sequence or function that belongs to an extension. A dump has
 * only {@code CREATE EXTENSION} for these, so it lacks whatever a user has changed, such as a
 * table's row security. No catalog says what that is. So a backup saves the whole definition, and
 * the restore compares it with what {@code CREATE EXTENSION} has made.
 *
 * @param name the same as {@link DatabaseObject#name}
 * @param extension its extension's quoted name
 * @param version the extension's version and PostgreSQL's, which both affect the extension's script
 */
public record ExtensionMember(String name, String extension, String version, List<Part> parts) {

  /** The kinds of parts, in the order in which they can be created. */
  public enum Kind {
    OWNER,
    /** A function's or a view's definition. */
    CODE,
    COLUMN,
    SEQUENCE,
    /** A unique index or constraint, which a foreign key may need. */
    KEY,
    DEFAULT,
    NOT_NULL,
    INDEX,
    CONSTRAINT,
    /** A trigger or a rule. */
    TRIGGER,
    POLICY,
    ROW_SECURITY,
    SETTING,
    PUBLICATION,
    COMMENT
  }

  /**
   * One piece of a definition.
   *
   * @param sql creates it
   * @param undo removes it; {@code null} if it can only be replaced
   */
  public record Part(Kind kind, String sql, @Nullable String undo) {}

  private static final String QUERY = Sql.resource("members.sql");

  /** Returns all members, apart from those whose keys are {@code excluded}. */
  public static List<ExtensionMember> read(Session session, Set<String> excluded)
      throws BackupException {
    Map<String, ExtensionMember> members = new LinkedHashMap<>();
    for (Row row : session.rows(QUERY.replace("EXCLUDED", String.join(",", excluded)))) {
      ExtensionMember member =
          members.computeIfAbsent(
              row.text("member"),
              name ->
                  new ExtensionMember(
                      name, row.text("extension"), row.text("version"), new ArrayList<>()));
      if (row.findText("sql").isPresent()) {
        member.parts.add(
            new Part(
                Kind.valueOf(row.text("kind")),
                row.text("sql"),
                row.findText("undo").orElse(null)));
      }
    }
    return List.copyOf(members.values());
  }

  public List<Part> partsBeyond(ExtensionMember other) {
    return parts.stream().filter(part -> !other.parts.contains(part)).toList();
  }
}
