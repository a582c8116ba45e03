package cutline.services;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Where the bank's dollars are. A transfer counts once, and only until it has been credited.
 *
 * @param balances the sum of each branch's accounts
 * @param inOutboxes the money that is still in an outbox, and maybe also in Kafka
 * @param onlyInKafka the money that no database knows of
 */
public record Audit(SortedMap<String, Long> balances, long inOutboxes, long onlyInKafka) {

  /** Counts the money in these databases, and in the records that the branches have yet to read. */
  public static Audit of(Map<String, Connection> databases, List<Transfer> unread)
      throws SQLException {
    SortedMap<String, Long> balances = new TreeMap<>();
    Map<String, Long> outboxes = new HashMap<>();
    for (var each : databases.entrySet()) {
      try (Statement statement = each.getValue().createStatement()) {
        for (ResultSet row = statement.executeQuery("SELECT sum(balance) FROM public.account");
            row.next(); ) {
          balances.put(each.getKey(), row.getLong(1));
        }
        for (ResultSet row = statement.executeQuery("SELECT id, amount FROM public.outbox");
            row.next(); ) {
          outboxes.put(row.getString(1), row.getLong(2));
        }
      }
    }
    Map<String, Long> inFlight = new HashMap<>(outboxes);
    unread.forEach(transfer -> inFlight.put(transfer.id(), transfer.amount()));
    for (Connection database : databases.values()) {
      try (PreparedStatement credited =
          database.prepareStatement("SELECT id FROM public.received WHERE id = ANY (?)")) {
        credited.setArray(1, database.createArrayOf("text", inFlight.keySet().toArray()));
        for (ResultSet row = credited.executeQuery(); row.next(); ) {
          inFlight.remove(row.getString(1));
          outboxes.remove(row.getString(1));
        }
      }
    }
    return new Audit(balances, sum(outboxes), sum(inFlight) - sum(outboxes));
  }

  public long total() {
    return sum(balances) + inOutboxes + onlyInKafka;
  }

  private static long sum(Map<String, Long> amounts) {
    return amounts.values().stream().mapToLong(Long::longValue).sum();
  }
}
