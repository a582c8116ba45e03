package cutline.backup.postgres;

import static java.util.Objects.requireNonNull;

import cutline.backup.model.Exclusions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something in a database, such as a table, an index or a function.
 *
 * @param key the oid of its catalog and its own, as in {@code 1259 16400}
 * @param type as in {@code table} or {@code event trigger}
 * @param identity its qualified and quoted name, which is the same on every server
 * @param schema its schema, or its own name if it is one; {@code null} for parts, such as indexes
 * @param relation its name without quotes; {@code null} unless it is in {@code pg_class}
 * @param partOf the keys of the objects that it would be dropped with, apart from its schema
 * @param uses the keys of the other objects that it needs
 * @param definition equal for interchangeable objects; {@code null} for types that we can't compare
 * @param owned whether the session's role may change it; known only if it has a definition
 * @param traits what may differ even between interchangeable objects, such as "USAGE for PUBLIC"
 */
public record DatabaseObject(
    String key,
    String type,
    String identity,
    @Nullable String schema,
    @Nullable String relation,
    List<String> partOf,
    List<String> uses,
    @Nullable String definition,
    boolean owned,
    List<String> traits) {

  public boolean is(String wantedType) {
    return type.equals(wantedType);
  }

  public long oid() {
    return Long.parseLong(key.substring(key.indexOf(' ') + 1));
  }

  /** Returns a name such as "table public.sale", which is unique in its database. */
  public String name() {
    return type + " " + identity;
  }

  public List<String> traitsBeyond(DatabaseObject other) {
    return traits.stream().filter(trait -> !other.traits.contains(trait)).toList();
  }

  boolean isNamedIn(Exclusions excluded) {
    if (schema == null) {
      return false;
    }
    // A pattern such as public.log.* must not take the sequence away from a table that is saved.
    boolean isTableOrView = relation != null && type.matches(".*(table|view)");
    return isTableOrView
        ? excluded.hasTable(schema, requireNonNull(relation))
        : excluded.hasSchema(schema);
  }
}
