package cutline.backup.debezium;

/** Reads the messages of one of PostgreSQL's output plug-ins. */
interface WalDecoder {

  sealed interface Change permits Begin, Event, LogicalMessage, Ignored {}

  /** {@code transaction} is the low half of the top-level id. */
  record Begin(int transaction) implements Change {}

  /** The result of {@code pg_logical_emit_message}. */
  record LogicalMessage(String prefix) implements Change {}

  /** Anything else, such as the updates and deletes that the outbox router ignores. */
  record Ignored() implements Change {}

  String plugin();

  /** Returns a query for a slot's messages up to a position, in hexadecimal. */
  String query(String slot, String lsn);

  Change decode(byte[] message);
}
