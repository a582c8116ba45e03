package cutline.services;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.Comparator;

/**
 * The name of a channel. To avoid deadlocks, a transaction that changes the rows of several
 * channels does so in the natural order of their names.
 *
 * @param peer the service at the other end of the channel
 * @param partition the partition of the receiver's topic to which the channel leads
 */
record ChannelName(String peer, int partition) implements Comparable<ChannelName> {

  private static final Comparator<ChannelName> ORDER =
      Comparator.comparing(ChannelName::peer).thenComparingInt(ChannelName::partition);

  /** Reads the first two columns of a row. */
  static ChannelName of(ResultSet row) throws SQLException {
    return new ChannelName(row.getString(1), row.getInt(2));
  }

  static String[] peers(Collection<ChannelName> names) {
    return names.stream().map(ChannelName::peer).toArray(String[]::new);
  }

  static long[] partitions(Collection<ChannelName> names) {
    return Sql.column(names, ChannelName::partition);
  }

  @Override
  public int compareTo(ChannelName other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return peer + "/" + partition;
  }
}
