package cutline.postgres;

import static cutline.postgres.Database.ANSWER_TIMEOUT;

import cutline.postgres.Statements.Head;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.Store.StoreException;
import cutline.runtime.store.Utf8Keys;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A member's state in PostgreSQL. Only the first connection must succeed. Afterwards, commits and
 * scans wait while the server is unavailable.
 *
 * <p>Each member has a row, its <em>head</em>, with its owner and the number of its last commit.
 * The owner is a fencing token: a random number that each process draws when it opens the store.
 * Every commit, every page of a scan and {@link #checkOwner} checks that the head is as this
 * process last saw it. This one rule fences a process that has been replaced, makes it safe to
 * repeat a commit, and detects a database that has lost commits.
 *
 * <p>A process <em>claims</em> the state with its first commit, which makes it the owner. Until
 * then, it only reads, so it can fail without fencing the previous owner. By the same rule, its
 * claim fails if another process has committed since it started to read.
 *
 * <p>A {@link MemberLock} decides which process may try. Safety doesn't depend on that lock,
 * because a session can break at any time, and then loses it.
 */
public final class PostgresStore implements Store {

  private final Database database;
  private final String member;
  private final Consumer<String> report;
  private final Statements statements;
  private final MemberLock lock;

  /** The actual and the recorded location, as they were when this process opened the store. */
  private final LocationFingerprint location;

  /** The member's row, as the server has last confirmed it. */
  private Head head;

  /**
   * Whether the store is verified at this location. Each rewrite of the recorded location includes
   * this, so a store that has moved still counts as moved after a restart.
   */
  private boolean isLocationVerified;

  /** Whether commits wait for a synchronous replica, according to the recorded location. */
  private boolean isSynchronous;

  /**
   * Takes a member's lock, but doesn't claim the state yet. Creates the tables if they are missing.
   *
   * @param onStandBy runs if another process has the lock, before this one waits for it until it is
   *     interrupted; {@code null} to fail instead
   * @param report is told when a wait for the server starts and ends, and of other problems
   * @param onWait runs after each failure during such a wait, once {@link #waitReason} is set
   * @throws StoreException if the server can't be used now, another process runs this member, or
   *     confirmed commits may have been lost
   */
  public PostgresStore(
      DataSource source,
      Schema schema,
      String member,
      @Nullable Runnable onStandBy,
      Consumer<String> report,
      Runnable onWait)
      throws StoreException {
    long self = new SecureRandom().nextLong();
    Sql configure = Statements.configure(self);
    this.database = new Database(source, configure, member, report, onWait);
    this.member = member;
    this.report = report;
    try {
      Session first = database.connect();
      statements = new Statements(schema.find(first, member), member, self);
      first.execute(configure, ANSWER_TIMEOUT);
      prepare(first);
      lock = new MemberLock(database, statements, report);
      if (onStandBy != null) {
        lock.standBy(onStandBy);
      } else {
        lock.takeOrFail(first);
      }
      head = Head.of(database.execute(statements.register(), this::takeLockBack).getFirst());
      location =
          LocationFingerprint.of(
              database.execute(statements.readLocation(), this::recover).getFirst());
      location.requireNoLoss(statements);
      isLocationVerified = location.isAtRecordedLocation();
    } catch (SQLException e) {
      close();
      throw new StoreException(SqlErrors.withRemedy(e), e);
    } catch (StoreException e) {
      close();
      throw e;
    }
  }

  /** Takes a member's lock, and claims its state at once. */
  public static PostgresStore open(
      DataSource source, Schema schema, String member, Consumer<String> report)
      throws StoreException {
    PostgresStore store = new PostgresStore(source, schema, member, null, report, () -> {});
    store.checkOwner();
    return store;
  }

  private void prepare(Session first) throws SQLException, StoreException {
    first.execute(statements.createTables(), ANSWER_TIMEOUT);
    Object version = first.execute(statements.readVersion(), ANSWER_TIMEOUT).getFirst()[0];
    if (!Objects.equals(version, Statements.VERSION)) {
      throw new StoreException(
          "the tables have version %s, but this Cutline knows only version %d; upgrade Cutline"
              .formatted(version, Statements.VERSION));
    }
    first.execute(statements.tuneVacuum(), ANSWER_TIMEOUT);
    Object timeline = first.execute(statements.checkPrivileges(), ANSWER_TIMEOUT).getFirst()[1];
    if (LocationFingerprint.isStartTime((String) timeline)) {
      report.accept(
          "the database doesn't support pg_current_wal_lsn(), so %s can't tell a failover from a restart of the server. Commits that are lost while it isn't running may go unnoticed; see docs/use/failover.md#servers-that-hide-their-timeline"
              .formatted(member));
    }
  }

  /** Recovers from an outage that happens before this process has read the head. */
  private void takeLockBack(Session session) throws SQLException, StoreException {
    while (!lock.takeBack(session)) {
      // This process has read nothing yet, so it doesn't matter if another one commits meanwhile.
    }
  }

  /**
   * Recovers from an outage: checks the head, and takes the lock back. The head comes before each
   * attempt, because a process that has replaced this one keeps the lock, and we would wait
   * forever.
   */
  private void recover(Session session) throws SQLException, StoreException {
    Head stored;
    do {
      stored = requireOwnHead(session);
    } while (!lock.takeBack(session));
    if (isOwner()) {
      // This may be a promoted replica. We have just seen that it has all our commits, which a
      // later process couldn't tell, so we record the new location now.
      isSynchronous =
          isSynchronous(
              session.execute(
                  statements.recordLocation(stored, isLocationVerified), ANSWER_TIMEOUT));
    }
  }

  /**
   * Returns the stored head, or fails if commits were lost or another process has committed. The
   * head may be one commit ahead of ours, if that commit succeeded but its answer was lost.
   */
  private Head requireOwnHead(Session session) throws SQLException, StoreException {
    List<Object[]> found = session.execute(statements.readHead(), ANSWER_TIMEOUT);
    Head stored = found.isEmpty() ? new Head(0, 0) : Head.of(found.getFirst());
    if (found.isEmpty() || stored.commits() < head.commits()) {
      session.execute(statements.recordLoss(), ANSWER_TIMEOUT);
      throw new StoreException(
          "the database has lost confirmed commits (it has %,d of %,d), as after a failover to an asynchronous replica; return to the server that has them all, or see docs/use/failover.md#after-a-failover-has-lost-commits"
              .formatted(stored.commits(), head.commits()));
    }
    if (!stored.equals(head) && !stored.equals(statements.after(head))) {
      throw new StoreException(
          (isOwner()
                  ? "another process was started as %s, and has replaced this one"
                  : "another process has changed the state of %s during this start; start again")
              .formatted(member));
    }
    return stored;
  }

  private boolean isOwner() {
    return head.owner() == statements.self();
  }

  @Override
  public synchronized void commit(Batch batch) throws StoreException {
    if (!isOwner()) {
      isSynchronous = write(statements.claim(head, batch, isLocationVerified));
      head = statements.after(head);
      location.decision().ifPresent(report);
    } else if (!batch.isEmpty()) {
      boolean isSynchronousNow = write(statements.commit(head, batch));
      head = statements.after(head);
      recordReplicationChange(isSynchronousNow);
    }
  }

  /** Runs a write, and returns whether it has waited for a synchronous replica. */
  private boolean write(Sql sql) throws StoreException {
    return isSynchronous(database.execute(sql, this::recover));
  }

  private static boolean isSynchronous(List<Object[]> answer) {
    return (Boolean) answer.getFirst()[0];
  }

  /**
   * Rewrites the recorded location if synchronous replication has been turned on or off, which can
   * happen without ending any session. After a failover, that record tells the next process whether
   * commits may have been lost.
   */
  private void recordReplicationChange(boolean isSynchronousNow) throws StoreException {
    if (isSynchronousNow != isSynchronous) {
      isSynchronous = write(statements.recordLocation(head, isLocationVerified));
    }
  }

  @Override
  public boolean isAtRecordedLocation() {
    return location.isAtRecordedLocation();
  }

  @Override
  public void recordLocation() throws StoreException {
    setLocationVerified(true);
  }

  @Override
  public boolean forgetLocation() throws StoreException {
    setLocationVerified(false);
    return true;
  }

  private synchronized void setLocationVerified(boolean isVerified) throws StoreException {
    commit(new Batch()); // Claims the state, if this process hasn't done so yet.
    isLocationVerified = isVerified;
    isSynchronous = write(statements.recordLocation(head, isVerified));
  }

  @Override
  public boolean hasAcceptedLoss() {
    return location.isLossAccepted();
  }

  @Override
  public String howToAcceptLoss() {
    return "run " + statements.appendByHand(location.acceptLossWord());
  }

  @Override
  public String howToTrust() {
    return "run " + statements.appendByHand(location.trustWord());
  }

  @Override
  public boolean isRemote() {
    return true;
  }

  /** Claims the state, if this process hasn't done so yet. */
  @Override
  public synchronized void checkOwner() throws StoreException {
    if (isOwner()) {
      recordReplicationChange(write(statements.checkOwner(head)));
    } else {
      commit(new Batch());
    }
  }

  @Override
  public synchronized void scan(
      String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    byte[] next = Utf8Keys.bytes(from);
    for (int left = limit; left > 0; ) {
      int rows = Math.min(left, Statements.PAGE_ROWS);
      Sql query = statements.page(head, next, Utf8Keys.upperBound(prefix), rows);
      List<Object[]> page = database.execute(query, this::recover);
      long bytes = visit(page, visitor);
      if (page.size() < rows && bytes < Statements.PAGE_BYTES) {
        return;
      }
      left -= page.size();
      byte[] last = (byte[]) page.getLast()[0];
      next = Arrays.copyOf(last, last.length + 1); // The smallest key after the last one.
    }
  }

  @Override
  public synchronized void get(List<String> keys, BiConsumer<String, byte[]> visitor)
      throws StoreException {
    byte[][] wanted = keys.stream().map(Utf8Keys::bytes).toArray(byte[][]::new);
    visit(database.execute(statements.get(head, wanted), this::recover), visitor);
  }

  /** Passes on rows with a key and a value, and returns the size of the values. */
  private static long visit(List<Object[]> rows, BiConsumer<String, byte[]> visitor) {
    long bytes = 0;
    for (Object[] row : rows) {
      byte[] value = (byte[]) row[1];
      bytes += value.length;
      visitor.accept(Utf8Keys.text((byte[]) row[0]), value);
    }
    return bytes;
  }

  @Override
  public @Nullable String waitReason() {
    return database.waitReason();
  }

  @Override
  public void heartbeat() {
    database.heartbeat();
  }

  @Override
  public void stopWaiting() {
    database.stopWaiting();
  }

  @Override
  public void close() {
    database.stopWaiting();
    database.end("the store is closed");
  }
}
