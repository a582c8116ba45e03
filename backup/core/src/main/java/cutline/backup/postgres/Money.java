package cutline.backup.postgres;

import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's type {@code money}. It stores a number of the currency's smallest units, and each
 * session's {@code lc_monetary} decides how that is written, and where its decimal point is.
 */
public final class Money {

  /** With this option, every server writes and reads the stored number in the same way. */
  public static final String PIN = "-c lc_monetary=C";

  /** Finds money in arrays, domains, composite types and ranges, too. */
  private static final String TABLES =
      """
      WITH RECURSIVE parts (whole, part) AS MATERIALIZED (
        SELECT oid, typelem FROM pg_type UNION SELECT oid, typbasetype FROM pg_type
        UNION SELECT reltype, atttypid FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
        UNION SELECT unnest(ARRAY[rngtypid, rngmultitypid]), rngsubtype FROM pg_range
      ), types (id) AS (
        SELECT 'money'::regtype::oid UNION SELECT whole FROM types JOIN parts ON part = id
      )
      SELECT relname FROM pg_class JOIN types ON id = reltype WHERE relkind IN ('r', 'p')
      """;

  private Money() {}

  /**
   * Returns whether the pin suits a currency. It has two decimals, so for yen, a load would compute
   * constraints, indexes and generated columns from amounts that are 100 times too small.
   *
   * @param decimals {@code null} if no table stores money
   */
  public static boolean canPin(@Nullable Integer decimals) {
    return decimals == null || decimals == 2;
  }

  public static Database pinned(Database database) {
    return database.withFinalOptions(PIN);
  }

  /** Returns the tables that store money, without their schemas. */
  public static List<String> tables(Session session) throws BackupException {
    return session.texts(TABLES);
  }

  /** Returns the decimals of the session's currency: 2 for dollars, and 0 for yen. */
  public static int decimals(Session session) throws BackupException {
    return Integer.parseInt(session.text("SELECT scale(0::money::numeric)"));
  }
}
