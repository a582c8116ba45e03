package cutline.backup.model;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The parts of a database that are neither saved nor restored.
 *
 * @param schemas names or regular expressions; a schema includes everything in it
 * @param tables names or regular expressions, as in {@code public.scratch}, without quotes; a table
 *     includes its partitions, indexes and sequences
 */
public record Exclusions(List<String> schemas, List<String> tables) {

  /** Copies the lists, and rejects invalid regular expressions. */
  public Exclusions {
    schemas = schemas.stream().map(Pattern::compile).map(Pattern::pattern).toList();
    tables = tables.stream().map(Pattern::compile).map(Pattern::pattern).toList();
  }

  Exclusions() {
    this(List.of(), List.of());
  }

  /**
   * {@return whether a whole schema is excluded}
   *
   * @param schema its name, without quotes
   */
  public boolean hasSchema(String schema) {
    return schemas.stream().anyMatch(schema::matches);
  }

  /**
   * {@return whether a table is excluded, by itself or with its schema}
   *
   * @param schema the name of its schema, without quotes
   * @param table its name, without quotes
   */
  public boolean hasTable(String schema, String table) {
    return hasSchema(schema) || tables.stream().anyMatch((schema + "." + table)::matches);
  }

  /**
   * {@return everything that is excluded here or there}
   *
   * @param other more parts
   */
  public Exclusions and(Exclusions other) {
    return new Exclusions(
        Stream.concat(schemas.stream(), other.schemas.stream()).distinct().toList(),
        Stream.concat(tables.stream(), other.tables.stream()).distinct().toList());
  }
}
