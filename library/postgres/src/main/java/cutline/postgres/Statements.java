package cutline.postgres;

import cutline.runtime.Batch;
import cutline.runtime.Utf8Keys;
import java.util.ArrayList;
import java.util.List;

/** The SQL with which one process, known as {@code self}, reads and writes a member's rows. */
record Statements(String member, long self) {

  /** A member's row: the process that made its last commit, and that commit's number. */
  record Head(long owner, long commits) {

    static Head of(Object[] row) {
      return new Head((Long) row[0], (Long) row[1]);
    }
  }

  static final int VERSION = 1;

  static final int PAGE_ROWS = 1_000;

  /** A page ends with the value that reaches this size. */
  static final int PAGE_BYTES = 1 << 20;

  /**
   * The SQLSTATE of a failed check of the owner and the commit number. A check divides by the
   * number of matching rows, because an error also stops the statements that were sent with it.
   */
  static final String CHECK_FAILED = "22012";

  /** Returns the schema and whether the server is read-only, and overrides the role's settings. */
  static final Sql CONFIGURE =
      Sql.of(
          """
          SELECT current_schema, current_setting('transaction_read_only')::boolean;
          SELECT set_config(name, wanted, false) FROM pg_settings JOIN (VALUES
            -- Never use the tables of another schema.
            ('search_path', quote_ident(current_schema)),
            -- A commit waits for the disk and any synchronous standby, and warns if it has not.
            ('synchronous_commit',
              CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END),
            ('client_min_messages', 'warning'),
            ('default_transaction_isolation', 'read committed'),
            -- The lock of a dead machine is free after about 25 seconds. An idle process keeps its lock.
            ('tcp_keepalives_idle', '10'), ('tcp_keepalives_interval', '5'), ('tcp_keepalives_count', '3'),
            ('tcp_user_timeout', '25000'),
            ('idle_session_timeout', '0'), ('statement_timeout', '0'), ('transaction_timeout', '0'),
            -- Long enough for the server to notice that a process has just ended. Abandoned connections never queue up.
            ('lock_timeout', '3s'),
            -- A plan that is made while the table is small must still use the index later.
            ('enable_seqscan', 'off'), ('enable_bitmapscan', 'off'), ('jit', 'off'),
            ('plan_cache_mode', 'force_generic_plan')
          ) AS ours (name, wanted) USING (name)\
          """);

  /** Members may start at the same time, so they take turns. */
  static final Sql CREATE_TABLES =
      Sql.of(
          """
          DO $$ BEGIN
            SET LOCAL lock_timeout = 0;
            PERFORM pg_advisory_xact_lock(hashtextextended('cutline ' || current_schema, 0));
            IF NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = current_schema AND tablename = 'cutline_version') THEN
              CREATE TABLE cutline_version AS SELECT %d AS version;
              CREATE TABLE cutline_member (name text PRIMARY KEY, owner bigint NOT NULL, commits bigint NOT NULL);
              CREATE TABLE cutline_entry (member text COLLATE "C", key bytea, value bytea NOT NULL, PRIMARY KEY (member, key))
                WITH (fillfactor = 70);
              -- Most large values are messages, which are deleted too soon to be worth compressing.
              ALTER TABLE cutline_entry ALTER value SET STORAGE EXTERNAL;
            END IF;
          END $$\
          """
              .formatted(VERSION));

  static final Sql READ_VERSION = Sql.of("SELECT max(version) FROM cutline_version");

  /** Changes nothing, but fails if the role lacks a privilege. */
  Sql checkPrivileges() {
    return Sql.of(
            "INSERT INTO cutline_member SELECT * FROM cutline_member WHERE false ON CONFLICT (name) DO UPDATE SET commits = 0")
        .then(delete(List.of()))
        .then(put(List.of(), List.of()));
  }

  Sql lock() {
    return lock("pg_advisory_lock");
  }

  /**
   * Returns whether it got the lock. A statement that waited for days would keep the server from
   * removing old rows.
   */
  Sql tryLock() {
    return lock("pg_try_advisory_lock");
  }

  private Sql lock(String function) {
    return Sql.of(
        "SELECT %s(hashtextextended('cutline ' || current_schema || ' ' || ?, 0))"
            .formatted(function),
        member);
  }

  /** Returns the head. A new member gets one, with no owner and no commit. */
  Sql register() {
    return Sql.of(
        """
        INSERT INTO cutline_member AS old VALUES (?, 0, 0)
        ON CONFLICT (name) DO UPDATE SET commits = old.commits RETURNING owner, commits\
        """,
        member);
  }

  Sql readHead() {
    return Sql.of("SELECT owner, commits FROM cutline_member WHERE name = ?", member);
  }

  /** Returns the head after this process has made the next commit. */
  Head after(Head head) {
    return new Head(self, head.commits + 1);
  }

  /**
   * Checks the owner by writing its row, because a deposed primary still answers reads, but can't
   * get a write confirmed by its synchronous standby. The number stays the same, so a failover that
   * loses this write has lost no commit.
   */
  Sql checkOwner(Head head) {
    return Sql.of(
        """
        WITH own AS (
          UPDATE cutline_member SET commits = commits WHERE name = ? AND owner = ? AND commits = ? RETURNING 1)
        SELECT 1 / count(*) FROM own\
        """,
        member,
        head.owner,
        head.commits);
  }

  /**
   * Commits a batch and makes this process the owner, unless the head has changed. If the answer is
   * lost, send it again: applying a batch twice changes nothing, and the second commit waits for
   * the standby, too.
   */
  Sql commit(Head head, Batch batch) {
    Sql sql =
        Sql.of(
            """
            BEGIN;
            WITH own AS (
              UPDATE cutline_member SET owner = ?, commits = ?
              WHERE name = ? AND (owner, commits) IN ((?, ?), (?, ?)) RETURNING 1)
            SELECT 1 / count(*) FROM own\
            """,
            self,
            head.commits + 1,
            member,
            head.owner,
            head.commits,
            self,
            head.commits + 1);
    for (String prefix : batch.deletedPrefixes()) {
      sql =
          sql.then(
              Sql.of(
                  "DELETE FROM cutline_entry WHERE member = ? AND key >= ? AND key < ?",
                  member,
                  Utf8Keys.bytes(prefix),
                  Utf8Keys.upperBound(prefix)));
    }
    List<byte[]> deleted = new ArrayList<>();
    List<byte[]> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    batch
        .changes()
        .forEach((key, value) -> {
          if (value == null) {
            deleted.add(Utf8Keys.bytes(key));
          } else {
            keys.add(Utf8Keys.bytes(key));
            values.add(value);
          }
        });
    if (!deleted.isEmpty()) {
      sql = sql.then(delete(deleted));
    }
    return sql.then(put(keys, values)).then(Sql.of("COMMIT"));
  }

  /** With {@code key = ANY (?)}, a plan for a small table would read all of the member's keys. */
  private Sql delete(List<byte[]> keys) {
    return Sql.of(
        """
        DELETE FROM cutline_entry WHERE ctid = ANY (ARRAY(
          SELECT (SELECT ctid FROM cutline_entry WHERE member = ? AND key = gone) FROM unnest(?) AS gone))\
        """,
        member,
        keys.toArray(byte[][]::new));
  }

  private Sql put(List<byte[]> keys, List<byte[]> values) {
    return Sql.of(
        """
        INSERT INTO cutline_entry SELECT ?, * FROM unnest(?, ?)
        ON CONFLICT (member, key) DO UPDATE SET value = excluded.value\
        """,
        member,
        keys.toArray(byte[][]::new),
        values.toArray(byte[][]::new));
  }

  /** Returns the first keys and values in a range, and then checks that nobody else has written. */
  Sql page(Head head, byte[] from, byte[] to) {
    return Sql.of(
        """
        SELECT key, value FROM (
          SELECT key, value, sum(length(value)) OVER (ORDER BY key) - length(value) AS earlier
          FROM cutline_entry WHERE member = ? AND key >= ? AND key < ? ORDER BY key LIMIT ?
        ) AS page WHERE earlier < ? ORDER BY key;
        SELECT 1 / count(*) FROM cutline_member WHERE name = ? AND owner = ? AND commits = ?\
        """,
        member,
        from,
        to,
        PAGE_ROWS,
        PAGE_BYTES,
        member,
        head.owner,
        head.commits);
  }
}
