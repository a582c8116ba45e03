package cutline.postgres;

import cutline.runtime.Batch;
import cutline.runtime.Store;
import cutline.runtime.Store.StoreException;
import cutline.runtime.Utf8Keys;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A member's state in PostgreSQL. While the server is unavailable, commits and scans wait.
 *
 * <p>Each member has a row with its owner, a random number that each start replaces, and the number
 * of its last commit. Every commit, every page of a scan and {@link #checkOwner} checks that row.
 * This one rule stops a process that has been replaced, makes it safe to repeat a commit, and
 * notices a database that has lost commits.
 *
 * <p>An advisory lock keeps a second process from replacing the first by mistake. Safety doesn't
 * depend on it.
 */
public final class PostgresStore implements Store {

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

  private final DataSource source;
  private final String member;
  private final Statements statements;
  private final Consumer<String> report;
  private final CountDownLatch givenUp = new CountDownLatch(1);

  /** The connection that holds the lock; {@code null} after an error. */
  private @Nullable Session session;

  /** The number of the last commit that the server has confirmed. */
  private long commits;

  /** Why this store can no longer be used; {@code null} while it can. */
  private @Nullable String endReason;

  private volatile @Nullable String waitReason;

  private PostgresStore(DataSource source, String member, Consumer<String> report) {
    this.source = source;
    this.member = member;
    this.statements = new Statements(member, new SecureRandom().nextLong());
    this.report = report;
  }

  /**
   * Makes this process the owner of a member's state, in the connection's current schema. Creates
   * the tables if they are missing.
   *
   * @param report is told when a wait for the server starts and ends
   * @throws StoreException if the server can't be used now, or another process runs this member
   */
  public static PostgresStore open(DataSource source, String member, Consumer<String> report)
      throws StoreException {
    PostgresStore store = new PostgresStore(source, member, report);
    try {
      store.claim();
      return store;
    } catch (StoreException e) {
      store.close();
      throw e;
    }
  }

  private synchronized void claim() throws StoreException {
    try {
      Session first = connect();
      first.execute(Statements.CREATE_TABLES, ANSWER_TIMEOUT);
      Object version = first.execute(Statements.READ_VERSION, ANSWER_TIMEOUT).getFirst()[0];
      if (!Objects.equals(version, Statements.VERSION)) {
        throw new StoreException(
            "the tables have version %s, but this Cutline knows only version %d; upgrade Cutline"
                .formatted(version, Statements.VERSION));
      }
      first.execute(statements.lock(), ANSWER_TIMEOUT);
      commits = (Long) first.execute(statements.claim(), ANSWER_TIMEOUT).getFirst()[0];
    } catch (SQLException e) {
      throw new StoreException(
          SqlErrors.LOCKED.equals(e.getSQLState())
              ? member
                  + " is already in use by another process. If that process is gone, try again in a minute, with any synchronous standby running. Behind a proxy, end its session with pg_terminate_backend"
              : SqlErrors.withRemedy(e),
          e);
    }
  }

  /** Refuses a standby before reading from it, because its lag would look like lost commits. */
  private Session connect() throws SQLException {
    Session made = new Session(this::hasGivenUp);
    session = made;
    made.connect(source);
    Object[] server = made.execute(Statements.CONFIGURE, ANSWER_TIMEOUT).getFirst();
    if ((Boolean) server[1]) {
      throw new SQLException("the server is read-only", SqlErrors.READ_ONLY);
    }
    if (server[0] == null) {
      throw new SQLException(
          "the schema doesn't exist, or this role may not use it", SqlErrors.NO_SCHEMA);
    }
    return made;
  }

  /**
   * Reads the owner first, because a process that has replaced this one would never free the lock.
   */
  private Session reconnect() throws SQLException, StoreException {
    Session made = connect();
    List<Object[]> found = made.execute(statements.readOwner(), ANSWER_TIMEOUT);
    long stored = found.isEmpty() ? 0 : (Long) found.getFirst()[0];
    if (stored < commits) {
      throw new StoreException(
          "the database has lost confirmed commits (it has %,d of %,d), as after a failover to an asynchronous standby; return to the server that has them all, or see docs/use/machines.md#after-a-failover-has-lost-commits"
              .formatted(stored, commits));
    }
    if (!(Boolean) found.getFirst()[1] || stored > commits + 1) {
      throw new StoreException(
          "another process was started as %s, and has replaced this one".formatted(member));
    }
    made.execute(statements.lock(), ANSWER_TIMEOUT);
    return made;
  }

  @Override
  public synchronized void commit(Batch batch) throws StoreException {
    if (!batch.isEmpty()) {
      execute(statements.commit(commits + 1, batch));
      commits++;
    }
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  @Override
  public synchronized void checkOwner() throws StoreException {
    execute(statements.checkOwner(commits));
  }

  @Override
  public synchronized void scan(String prefix, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    byte[] from = Utf8Keys.bytes(prefix);
    while (true) {
      List<Object[]> page = execute(statements.page(commits, from, Utf8Keys.upperBound(prefix)));
      long bytes = 0;
      for (Object[] row : page) {
        byte[] value = (byte[]) row[1];
        bytes += value.length;
        visitor.accept(Utf8Keys.text((byte[]) row[0]), value);
      }
      if (page.size() < Statements.PAGE_ROWS && bytes < Statements.PAGE_BYTES) {
        return;
      }
      byte[] last = (byte[]) page.getLast()[0];
      from = Arrays.copyOf(last, last.length + 1); // The smallest key after the last one.
    }
  }

  /** Repeats the statements on new connections until they succeed, or never can. */
  private List<Object[]> execute(Sql sql) throws StoreException {
    if (endReason != null) {
      throw new StoreException(endReason);
    }
    Duration timeout = ANSWER_TIMEOUT;
    try {
      while (true) {
        try {
          List<Object[]> rows = (session == null ? reconnect() : session).execute(sql, timeout);
          if (waitReason != null) {
            report.accept(member + " has its database again, and continues");
          }
          return rows;
        } catch (SQLException e) {
          disconnect();
          pauseAfter(e);
          if (e instanceof SQLTimeoutException) {
            timeout = timeout.plus(ANSWER_TIMEOUT); // A huge batch may just need more time.
          }
        }
      }
    } catch (StoreException e) {
      end(String.valueOf(e.getMessage()));
      throw e;
    } finally {
      waitReason = null;
    }
  }

  private void pauseAfter(SQLException e) throws StoreException {
    // After a failed check, reconnecting finds out the reason.
    if (!SqlErrors.isTransient(e) && !Statements.CHECK_FAILED.equals(e.getSQLState())) {
      throw new StoreException(SqlErrors.withRemedy(e), e);
    }
    if (SqlErrors.isTransient(e) && waitReason == null && !hasGivenUp()) {
      String reason = "%s is waiting for its database: %s".formatted(member, SqlErrors.reason(e));
      waitReason = reason;
      report.accept(reason);
    }
    try {
      if (!givenUp.await(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        return;
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    throw new StoreException("it was closed while it waited for its database", e);
  }

  @Override
  public @Nullable String waitReason() {
    return waitReason;
  }

  @Override
  public void stopWaiting() {
    givenUp.countDown();
  }

  private boolean hasGivenUp() {
    return givenUp.getCount() == 0;
  }

  private synchronized void disconnect() {
    if (session != null) {
      session.close();
      session = null;
    }
  }

  private synchronized void end(String reason) {
    endReason = reason;
    disconnect();
  }

  @Override
  public void close() {
    stopWaiting();
    end("the store is closed");
  }
}
