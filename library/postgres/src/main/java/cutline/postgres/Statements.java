package cutline.postgres;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Utf8Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The SQL with which one process, known as {@code self}, reads and writes a member's rows. */
record Statements(String schema, String member, long self) {

  /** A member's row: the process that made its last commit, and that commit's number. */
  record Head(long owner, long commits) {

    static Head of(Object[] row) {
      return new Head((Long) row[0], (Long) row[1]);
    }
  }

  static final int VERSION = 1;

  static final int PAGE_ROWS = 1_000;

  /**
   * A page of a scan, or one statement of a commit, ends with the value that reaches this size. The
   * server shows no new activity while a statement or its result is in transit, so a much larger
   * one could make a standby think that this process has timed out.
   */
  static final int PAGE_BYTES = 1 << 20;

  /**
   * The SQLSTATE of a failed owner check: division by zero. The check divides by the number of rows
   * that match the expected head. It must raise an error, and not just return no row, because only
   * an error stops the statements that were sent along with it.
   */
  static final String CHECK_FAILED = "22012";

  static final Sql IS_READ_ONLY =
      Sql.of("SELECT current_setting('transaction_read_only')::boolean");

  /** Whether the session is still the one that {@link #configure} has set up for this process. */
  private static final String IS_OWN_SESSION =
      "current_setting('cutline.process', true) = ?::text AND current_setting('synchronous_commit') IN ('on', 'remote_apply')";

  private static final String IS_SYNCHRONOUS = "current_setting('synchronous_standby_names') <> ''";

  /**
   * Ends an owner check, whose subquery "own" has a row if the head was as expected. Fails if it
   * has none, or if this is no longer our session. Returns whether commits wait for a synchronous
   * replica.
   */
  private static final String REQUIRE_OWN =
      "SELECT " + IS_SYNCHRONOUS + ", 1 / count(*) FROM own WHERE " + IS_OWN_SESSION;

  /**
   * The {@link LocationFingerprint}'s table and timeline, in a query that reads the member's row as
   * "own".
   */
  private static final String ACTUAL_LOCATION =
      """
      concat_ws('/', (pg_control_system()).system_identifier,
        (SELECT oid FROM pg_database WHERE datname = current_database()), own.tableoid),
      current_setting('cutline.timeline')\
      """;

  /**
   * Finds the {@link LocationFingerprint}'s timeline, which can't change during a session with a
   * primary. A replica raises the same error as a primary that doesn't support these functions, but
   * {@link Database#connect} has already refused it.
   */
  private static final String FIND_TIMELINE =
      """
      BEGIN
        PERFORM set_config('cutline.timeline', left(pg_walfile_name(pg_current_wal_lsn()), 8), false);
      EXCEPTION WHEN object_not_in_prerequisite_state OR feature_not_supported THEN
        PERFORM set_config('cutline.timeline', '%s' || extract(epoch FROM pg_postmaster_start_time()), false);
      END\
      """
          .formatted(LocationFingerprint.START_TIME);

  /**
   * The key of the recorded location. No scan reaches it, because the byte 0xFF never occurs in
   * UTF-8.
   */
  private static final String LOCATION_KEY = "decode('ff', 'hex')";

  /**
   * A subquery for the session that holds the lock with a given name. It is watchable if our role
   * may both see its activity and end it. Only a superuser can end a superuser's session.
   */
  private static final String HOLDER =
      """
      (SELECT pid, concat(pid, ' ', state_change) AS activity,
          (wait_event IN ('ClientRead', 'ClientWrite')) IS TRUE AS awaits_client,
          state_change IS NOT NULL AND (NOT rolsuper OR current_setting('is_superuser')::boolean)
            AND (pg_has_role(usesysid, 'USAGE') OR pg_has_role('pg_signal_backend', 'USAGE')) AS is_watchable
        FROM pg_locks JOIN pg_stat_activity USING (pid) JOIN pg_roles ON pg_roles.oid = usesysid
        WHERE locktype = 'advisory' AND granted AND objsubid = 1 AND datname = current_database()
          AND classid::bigint << 32 | objid::bigint = hashtextextended(?, 0)) AS holder\
      """;

  /** Overrides the role's settings, marks the session as this process's, and finds its timeline. */
  static Sql configure(long self) {
    return Sql.of(
            """
            SELECT set_config('cutline.process', ?::text, false);
            SELECT set_config(name, wanted, false) FROM pg_settings JOIN (VALUES
              -- Every statement names its schema.
              ('search_path', 'pg_catalog'),
              -- A commit waits for the disk and any synchronous replica, and warns if it has not.
              ('synchronous_commit',
                CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END),
              ('client_min_messages', 'warning'),
              ('default_transaction_isolation', 'read committed'),
              -- The lock of a dead machine is free after about 25 seconds. An idle process keeps its lock.
              ('tcp_keepalives_idle', '10'), ('tcp_keepalives_interval', '5'), ('tcp_keepalives_count', '3'),
              ('tcp_user_timeout', '25000'),
              ('idle_session_timeout', '0'), ('statement_timeout', '0'), ('transaction_timeout', '0'),
              -- A locked table is reported as an outage, and abandoned connections never queue up.
              ('lock_timeout', '3s'),
              -- A plan that is made while the table is small must still use the index later.
              ('enable_seqscan', 'off'), ('enable_bitmapscan', 'off'), ('jit', 'off'),
              ('plan_cache_mode', 'force_generic_plan')
            ) AS ours (name, wanted) USING (name)\
            """,
            self)
        .then(Sql.block(FIND_TIMELINE));
  }

  /**
   * Creates the tables if they are missing. Several members may start at the same time, so they
   * take turns under an advisory lock.
   */
  Sql createTables() {
    String block =
        """
        BEGIN
          SET LOCAL lock_timeout = 0;
          PERFORM pg_advisory_xact_lock(hashtextextended('cutline ' || %2$s, 0));
          IF NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = %2$s AND tablename = 'cutline_version') THEN
            CREATE TABLE %1$s.cutline_version AS SELECT %3$s AS version;
            CREATE TABLE %1$s.cutline_member (name text PRIMARY KEY, owner bigint NOT NULL, commits bigint NOT NULL);
            CREATE TABLE %1$s.cutline_entry (member text COLLATE "C", key bytea, value bytea NOT NULL, PRIMARY KEY (member, key))
              WITH (fillfactor = 70);
            -- Most large values are messages, which are deleted too soon to be worth compressing.
            ALTER TABLE %1$s.cutline_entry ALTER value SET STORAGE EXTERNAL;
          END IF;
        END\
        """
            .formatted(Sql.identifier(schema), Sql.literal(schema), VERSION);
    return Sql.block(block);
  }

  /**
   * Makes autovacuum run more often, unless an operator has chosen how often, or this role may not.
   * By default, it waits until a fifth of the rows are dead. Beside a large journal, that would be
   * millions of deleted messages, and each start would have to step over them.
   */
  Sql tuneVacuum() {
    String table = Sql.identifier(schema) + ".cutline_entry";
    return Sql.block(
        """
        BEGIN
          IF NOT EXISTS (SELECT FROM pg_class, unnest(reloptions) AS chosen
              WHERE oid = %s::regclass AND starts_with(chosen, 'autovacuum_vacuum_scale_factor')) THEN
            SET LOCAL lock_timeout = '100ms';
            ALTER TABLE %s SET (autovacuum_vacuum_scale_factor = 0.002);
          END IF;
        EXCEPTION WHEN insufficient_privilege OR lock_not_available THEN
          NULL;
        END\
        """
            .formatted(Sql.literal(table), table));
  }

  private Sql sql(String text, Object... parameters) {
    return Sql.of(text.replace("{schema}", Sql.identifier(schema)), parameters);
  }

  Sql readVersion() {
    return sql("SELECT max(version) FROM {schema}.cutline_version");
  }

  /**
   * Changes nothing, but fails if a claim would lack a function or a privilege. The second column
   * of the result is the timeline.
   */
  Sql checkPrivileges() {
    return sql("SELECT " + ACTUAL_LOCATION + " FROM (SELECT 0 AS tableoid) AS own")
        .then(sql("SELECT pg_current_xact_id(), pg_advisory_lock(0) WHERE false"))
        .then(
            sql(
                "INSERT INTO {schema}.cutline_member SELECT * FROM {schema}.cutline_member WHERE false ON CONFLICT (name) DO UPDATE SET commits = 0"))
        .then(delete(List.of()))
        .then(put(List.of(), List.of()));
  }

  /** Waits for the lock, at most for a time such as "3s". */
  Sql lock(String timeout) {
    return Sql.of("SELECT set_config('lock_timeout', ?, true)", timeout)
        .then(lock("pg_advisory_lock", ""));
  }

  /**
   * Tries to take the lock without waiting. Returns whether it did, or no row if the server is
   * read-only. A standby polls with this statement, because one that waited for days would keep
   * {@code VACUUM} from removing old rows.
   */
  Sql tryLock() {
    return lock(
        "pg_try_advisory_lock", "HAVING NOT current_setting('transaction_read_only')::boolean");
  }

  /**
   * Calls a lock function. If this is no longer our session, the count is zero, and the statement
   * fails with {@link #CHECK_FAILED}.
   */
  private Sql lock(String function, String condition) {
    return Sql.of(
        "SELECT %s(hashtextextended(?, 0) / count(*)) WHERE %s %s"
            .formatted(function, IS_OWN_SESSION, condition),
        lockName(),
        self);
  }

  private String lockName() {
    return "cutline " + schema + " " + member;
  }

  /** Describes the session that has the lock, if any; see {@link MemberLock}. */
  Sql readHolder() {
    return chooseRole()
        .then(Sql.of("SELECT activity, awaits_client, is_watchable FROM " + HOLDER, lockName()));
  }

  /**
   * Ends the session that has the lock, and returns a row. Does nothing if that session has shown
   * new activity since we read it.
   */
  Sql endHolder(String activity) {
    return chooseRole()
        .then(
            Sql.of(
                "SELECT pg_terminate_backend(pid) FROM " + HOLDER + " WHERE activity = ?",
                lockName(),
                activity));
  }

  /**
   * A session belongs to the role that has logged in, but the server judges us by our current role.
   * After {@code SET ROLE}, we may not even see the sessions of our own login. So if the current
   * role can't watch the holder, this returns to the login role until the transaction ends.
   */
  private Sql chooseRole() {
    return Sql.block(
        "BEGIN IF (SELECT is_watchable FROM %s) IS NOT TRUE THEN SET LOCAL ROLE NONE; END IF; END"
            .formatted(HOLDER.replace("?", Sql.literal(lockName()))));
  }

  /** Returns the head. A new member gets one, with no owner and no commit. */
  Sql register() {
    return sql(
        """
        INSERT INTO {schema}.cutline_member AS old VALUES (?, 0, 0)
        ON CONFLICT (name) DO UPDATE SET commits = old.commits RETURNING owner, commits\
        """,
        member);
  }

  Sql readHead() {
    return sql("SELECT owner, commits FROM {schema}.cutline_member WHERE name = ?", member);
  }

  /** Returns the head after this process has made the next commit. */
  Head after(Head head) {
    return new Head(self, head.commits + 1);
  }

  /**
   * Fails unless the head is unchanged. After a failover, the old primary may still answer reads,
   * but it can't get a write confirmed by its synchronous replica. So this check writes the row
   * instead of reading it. The commit number stays the same, so a failover that loses this write
   * has lost no commit.
   */
  Sql checkOwner(Head head) {
    return sql(
        """
        WITH own AS (
          UPDATE {schema}.cutline_member SET commits = commits WHERE name = ? AND owner = ? AND commits = ? RETURNING 1)
        """
            + REQUIRE_OWN,
        member,
        head.owner,
        head.commits,
        self);
  }

  /**
   * Commits a batch and makes this process the owner, unless the head has changed. If the answer is
   * lost, send it again: applying a batch twice changes nothing, and the second commit waits for
   * the synchronous replica, too.
   */
  Sql commit(Head head, Batch batch) {
    return begin(head, batch).then(Sql.of("COMMIT"));
  }

  /**
   * Like {@link #commit}, for a process's first commit, which also records the location. Both must
   * be one transaction: a store with data but no recorded location counts as not moved, so a crash
   * in between would let a new store pass for a verified one.
   */
  Sql claim(Head head, Batch batch, boolean isVerified) {
    return begin(head, batch).then(putLocation(isVerified)).then(Sql.of("COMMIT"));
  }

  private Sql begin(Head head, Batch batch) {
    Sql sql =
        sql(
            """
            BEGIN;
            WITH own AS (
              UPDATE {schema}.cutline_member SET owner = ?, commits = ?
              WHERE name = ? AND (owner, commits) IN ((?, ?), (?, ?)) RETURNING 1)
            """
                + REQUIRE_OWN,
            self,
            head.commits + 1,
            member,
            head.owner,
            head.commits,
            self,
            head.commits + 1,
            self);
    for (String prefix : batch.deletedPrefixes()) {
      sql =
          sql.then(
              sql(
                  "DELETE FROM {schema}.cutline_entry WHERE member = ? AND key >= ? AND key < ?",
                  member,
                  Utf8Keys.bytes(prefix),
                  Utf8Keys.upperBound(prefix)));
    }
    List<byte[]> deleted = new ArrayList<>();
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<String, byte @Nullable []> change : batch.changes().entrySet()) {
      if (bytes >= PAGE_BYTES) {
        sql = sql.then(change(deleted, keys, values));
        List.of(deleted, keys, values).forEach(List::clear);
        bytes = 0;
      }
      byte[] key = Utf8Keys.bytes(change.getKey());
      byte[] value = change.getValue();
      if (value == null) {
        deleted.add(key);
      } else {
        keys.add(key);
        values.add(value);
      }
      bytes += key.length + (value == null ? 0 : value.length);
    }
    return sql.then(change(deleted, keys, values));
  }

  private Sql change(List<byte[]> deleted, List<byte[]> keys, List<byte[]> values) {
    return deleted.isEmpty() ? put(keys, values) : delete(deleted).then(put(keys, values));
  }

  /**
   * Deletes keys, with one index lookup for each. With a plain {@code key = ANY (?)}, a plan that
   * was made while the table was small would read all of the member's keys.
   */
  private Sql delete(List<byte[]> keys) {
    return sql(
        """
        DELETE FROM {schema}.cutline_entry WHERE ctid = ANY (ARRAY(
          SELECT (SELECT ctid FROM {schema}.cutline_entry WHERE member = ? AND key = gone) FROM unnest(?) AS gone))\
        """,
        member,
        keys.toArray(byte[][]::new));
  }

  private Sql put(List<byte[]> keys, List<byte[]> values) {
    return sql(
        """
        INSERT INTO {schema}.cutline_entry SELECT ?, * FROM unnest(?, ?)
        ON CONFLICT (member, key) DO UPDATE SET value = excluded.value\
        """,
        member,
        keys.toArray(byte[][]::new),
        values.toArray(byte[][]::new));
  }

  /** Returns the components of a {@link LocationFingerprint}. */
  Sql readLocation() {
    return sql(
        """
        SELECT %s, EXISTS (SELECT FROM {schema}.cutline_entry WHERE member = ?), encode(value, 'escape'), recorded.xmin::text
        FROM {schema}.cutline_member AS own LEFT JOIN {schema}.cutline_entry AS recorded ON member = ? AND key = %s WHERE name = ?\
        """
            .formatted(ACTUAL_LOCATION, LOCATION_KEY),
        member,
        member,
        member);
  }

  /**
   * Checks the owner, and rewrites the recorded location. Like {@link #checkOwner}, this leaves the
   * commit number unchanged.
   */
  Sql recordLocation(Head head, boolean isVerified) {
    return checkOwner(head).then(putLocation(isVerified));
  }

  private Sql putLocation(boolean isVerified) {
    return sql(
        """
        INSERT INTO {schema}.cutline_entry SELECT name, %s, convert_to(concat_ws(' ', %s, %s, %s), 'UTF8')
        FROM {schema}.cutline_member AS own WHERE name = ?
        ON CONFLICT (member, key) DO UPDATE SET value = excluded.value\
        """
            .formatted(
                LOCATION_KEY,
                ACTUAL_LOCATION,
                IS_SYNCHRONOUS,
                isVerified ? "pg_current_xact_id()::xid" : "'-'"),
        member);
  }

  /**
   * Marks the recorded location with {@link LocationFingerprint#LOST}, so that later processes
   * refuse the store. Does nothing if another process has already taken over.
   */
  Sql recordLoss() {
    return sql(
        """
        UPDATE {schema}.cutline_entry SET value = value || ' %s' WHERE member = ? AND key = %s
          AND EXISTS (SELECT FROM {schema}.cutline_member WHERE name = member AND owner = ?)\
        """
            .formatted(LocationFingerprint.LOST, LOCATION_KEY),
        member,
        self);
  }

  /** Returns the statement with which an operator appends a word to the recorded location. */
  String appendByHand(String word) {
    return "UPDATE %s.cutline_entry SET value = value || ' %s' WHERE member = %s AND key = %s"
        .formatted(Sql.identifier(schema), word, Sql.literal(member), LOCATION_KEY);
  }

  /** Returns the first keys and values in a range, and then checks that nobody else has written. */
  Sql page(Head head, byte[] from, byte[] to, int rows) {
    return sql(
            """
            SELECT key, value FROM (
              SELECT key, value, sum(length(value)) OVER (ORDER BY key) - length(value) AS earlier
              FROM {schema}.cutline_entry WHERE member = ? AND key >= ? AND key < ? ORDER BY key LIMIT ?
            ) AS page WHERE earlier < ? ORDER BY key\
            """,
            member,
            from,
            to,
            rows,
            PAGE_BYTES)
        .then(requireHead(head));
  }

  /** Like {@link #page}, for single keys. As in {@link #delete}, each gets its own index lookup. */
  Sql get(Head head, byte[][] keys) {
    return sql(
            """
            SELECT wanted, value FROM unnest(?) AS wanted,
              LATERAL (SELECT value FROM {schema}.cutline_entry WHERE member = ? AND key = wanted LIMIT 1) AS found\
            """,
            keys,
            member)
        .then(requireHead(head));
  }

  private Sql requireHead(Head head) {
    return sql(
        "SELECT 1 / count(*) FROM {schema}.cutline_member WHERE name = ? AND owner = ? AND commits = ?",
        member,
        head.owner,
        head.commits);
  }
}
