package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a table, function, type or similar object that belongs to an extension. A dump
 * has only {@code CREATE EXTENSION} for these, so it lacks whatever a user has changed, such as a
 * table's row security. No catalog says what that is. So a backup saves the whole definition, and
 * the restore compares it with what {@code CREATE EXTENSION} has made.
 *
 * @param name the same as {@link DatabaseObject#name}
 * @param extension its extension's quoted name
 * @param version the extension's version and PostgreSQL's, which both affect the extension's script
 * @param checksums see {@link #readChecksums}
 */
public record ExtensionMember(
    String name,
    String extension,
    String version,
    List<Part> parts,
    Map<String, String> checksums) {

  /** The kinds of parts, in the order in which they can be created. */
  public enum Kind {
    OWNER,
    /** The definition of a function, view, dictionary or text search mapping. */
    CODE,
    /** A column, or an enum's value. */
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
    /** A comment or a security label. */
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

  /** For each table with a filter, a query that sums up the rows that the filter leaves out. */
  private static final String FILTERED =
      """
      SELECT 'table ' || identity AS member, format(
          'SELECT quote_ident(key) AS name, value FROM json_each_text((SELECT to_json(sums) FROM (SELECT %s FROM ONLY %s o
            WHERE NOT EXISTS (SELECT FROM (SELECT ctid AS id FROM ONLY %2$s %s
            ) dumped WHERE dumped.id = o.ctid)) sums)) WHERE value IS NOT NULL',
          string_agg(format('sum(DISTINCT hashtext(quote_nullable(o.%I::text))) AS %1$I', attname), ', '),
          identity, filter) AS query
      FROM pg_extension, unnest(extconfig, extcondition) config (id, filter)
        JOIN pg_class c ON c.oid = id JOIN pg_attribute ON attrelid = id, pg_identify_object(c.tableoid, id, 0)
      WHERE filter <> '' AND relkind = 'r' AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
      GROUP BY identity, filter
      """;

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
                      name,
                      row.text("extension"),
                      row.text("version"),
                      new ArrayList<>(),
                      new LinkedHashMap<>()));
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

  /**
   * Fills in the members' checksums. A dump leaves out the rows that an extension's script writes,
   * so it lacks their values in a column that a user has added or renamed. To notice that, each
   * column of such a table has a checksum of its distinct values in those rows.
   */
  public static void readChecksums(Session session, List<ExtensionMember> members)
      throws BackupException {
    for (Row table : session.rows(FILTERED)) {
      for (ExtensionMember member : members) {
        if (member.name.equals(table.text("member"))) {
          for (Row column : session.rows("SET LOCAL TimeZone = UTC;" + table.text("query"))) {
            member.checksums.put(column.text("name"), column.text("value"));
          }
        }
      }
    }
  }

  public List<Part> partsBeyond(ExtensionMember other) {
    return parts.stream().filter(part -> !other.parts.contains(part)).toList();
  }
}
