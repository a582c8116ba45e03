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

  private static final String TABLES =
      "SELECT relname FROM pg_class WHERE relkind IN ('r', 'p') AND reltype IN "
          + Sql.typesContaining("money");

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
