package cutline.backup.debezium;

import cutline.backup.model.Manifest;
import cutline.backup.postgres.Sql;

/** SQL that finds an outbox in the catalog. */
final class OutboxTable {

  private OutboxTable() {}

  /** Returns an SQL expression for the table's oid. */
  static String oid(Manifest.Outbox outbox) {
    return "(SELECT t.oid FROM pg_class t JOIN pg_namespace n ON n.oid = t.relnamespace WHERE nspname || '.' || t.relname = %s)"
        .formatted(Sql.literal(outbox.table()));
  }

  /** Returns a query for the table's columns in {@code pg_attribute}. */
  static String columns(Manifest.Outbox outbox, String select, String where) {
    return "SELECT %s FROM pg_attribute WHERE attrelid = %s AND attnum > 0 AND NOT attisdropped AND %s"
        .formatted(select, oid(outbox), where);
  }
}
