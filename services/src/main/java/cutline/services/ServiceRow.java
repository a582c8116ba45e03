package cutline.services;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The table {@code cutline.service}. Its only row holds the state of the service. */
final class ServiceRow {

  /**
   * An SQL expression for the ids of the database and a table, a slash, and the start time of the
   * server process.
   */
  private static final String PROCESS =
      """
      (SELECT concat(oid, '.', 'cutline.service'::regclass::oid, '/',
          (extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint)
        FROM pg_database WHERE datname = current_database())\
      """;

  /**
   * An SQL expression that identifies the database and its server process. It returns the server's
   * id, a dot, and {@link #PROCESS}. A physical copy, such as a standby, has the same ids but a
   * different start time. The server has to read its id from a file, so use this sparingly.
   */
  static final String SERVER =
      "(SELECT concat(system_identifier, '.', %s) FROM pg_control_system())".formatted(PROCESS);

  /** An SQL expression that changes with each join, choice, restore and accepted loss. */
  static final String REVISION = "concat_ws(' ', id, epoch, accepted)";

  private static final String HAS_JOINED = "stopped IS NULL AND joined LIKE '%.' || " + PROCESS;

  /** An expiry time that is too far in the future was set while the server's clock was wrong. */
  private static final String IS_VALID =
      "relay_until BETWEEN clock_timestamp() AND clock_timestamp() + 2 * " + RelayRight.INTERVAL;

  private static final int VERSION = 1;
  private static final int MAX_URLS = 100;
  private static final int MAX_JOINING = 100;
  private static final String NO_RELAY = "relay = NULL, relay_until = '-infinity'";

  /**
   * The state that most transactions need.
   *
   * @param id changes each time the service joins the other services
   * @param hasJoined false if the service has stopped, or if its database server has changed
   * @param isRelayed whether an instance is sending the service's messages
   * @param control the id of the control topic in which the service last joined
   * @param name the name of the service; {@code null} if no service has used the database yet
   * @param stopped why the service has stopped; {@code null} if it hasn't
   * @param accepted how many times a loss of data has been accepted
   * @param cluster the id of the service's Kafka cluster; {@code null} if it has none yet
   */
  record State(
      String id,
      long epoch,
      long announced,
      long cut,
      boolean hasJoined,
      boolean isRelayed,
      @Nullable String control,
      @Nullable String name,
      @Nullable String stopped,
      long accepted,
      @Nullable String cluster) {

    private static final String COLUMNS =
        "id::text, epoch, announced, cut, %s, relay_ready AND %s, control, name, stopped, accepted, cluster"
            .formatted(HAS_JOINED, IS_VALID);

    private static final String QUERY = "SELECT " + COLUMNS + " FROM cutline.service";

    /** Returns whether an instance of the service is running. */
    boolean isActive() {
      return hasJoined && isRelayed;
    }

    /**
     * Returns whether the right to relay is valid although this database hasn't joined. After a
     * restart, the right soon expires. In a replica, the original keeps renewing it.
     */
    boolean looksLikeReplica() {
      return isRelayed && !hasJoined && stopped == null;
    }

    /**
     * Throws if this isn't the database in which a receiver began to read. After a failover, a pool
     * may even have connections to both the old and the new primary.
     *
     * @param expected {@code null} if any database will do
     */
    void requireId(@Nullable String expected) {
      if (expected != null && !expected.equals(id)) {
        throw new IllegalStateException(
            "this service has joined again, so it has to read its messages again. If this keeps happening, check that the database's address leads to only one server");
      }
    }

    String whyNotJoined() {
      return stopped == null
          ? "this service is still starting, or checking whether its database is a copy"
          : "this service has stopped: " + stopped;
    }

    /** Returns a query for the state and for more columns. */
    static String and(String more) {
      return "SELECT %s, %s FROM cutline.service".formatted(COLUMNS, more);
    }

    static State of(ResultSet row) throws SQLException {
      return new State(
          row.getString(1),
          row.getLong(2),
          row.getLong(3),
          row.getLong(4),
          row.getBoolean(5),
          row.getBoolean(6),
          row.getString(7),
          row.getString(8),
          row.getString(9),
          row.getLong(10),
          row.getString(11));
    }
  }

  /**
   * Which database this is, and which one last joined the other services.
   *
   * @param joined the {@link #SERVER} value when this database last joined, or {@code null} if it
   *     never has
   * @param server the current {@link #SERVER} value
   * @param read the last entry read from the control topic
   * @param control the id of the control topic in which this database last joined
   * @param joining the ids with which this database has tried to join since it last joined
   * @param restored the backup with which this epoch started, if there is one
   * @param urls the JDBC URLs that instances and backups have used
   * @param revision the {@link #REVISION} value
   */
  record Identity(
      String id,
      @Nullable String joined,
      String server,
      String address,
      long read,
      long cut,
      @Nullable String control,
      List<String> joining,
      @Nullable String restored,
      List<String> urls,
      String revision) {}

  private ServiceRow() {}

  static State state(Connection connection) throws SQLException {
    return Sql.one(connection, State::of, State.QUERY);
  }

  static State state(Database database) throws Exception {
    return database.atOnce(State::of, State.QUERY).getFirst();
  }

  /**
   * Returns the state, and makes the transaction's commit wait until everything that was committed
   * before is on disk. PostgreSQL doesn't wait after transactions that only read, so this locks the
   * row. The lock blocks nobody.
   */
  static State durableState(Connection connection) throws SQLException {
    return Sql.one(connection, State::of, State.QUERY + " FOR KEY SHARE");
  }

  /**
   * Returns true if no service has used the database yet.
   *
   * @throws IllegalStateException if Cutline's tables are missing or have another version, or if
   *     the database belongs to another service
   */
  static boolean isNew(Connection connection, String service) throws SQLException {
    String file = "run V%s__cutline.sql from cutline-services";
    if (Sql.number(connection, "SELECT to_regclass('cutline.service')::oid") == 0) {
      throw new IllegalStateException(
          "Cutline's tables are missing from the database of %s: ".formatted(service)
              + file.formatted(1));
    }
    long version = Sql.number(connection, "SELECT max(version) FROM cutline.service");
    if (version == 0) {
      throw new IllegalStateException(
          "cutline.service is empty in the database of %s: if you have copied only the tables' definitions, copy their rows, too"
                  .formatted(service)
              + ". For a new service, run \"INSERT INTO cutline.service DEFAULT VALUES\"");
    }
    if (version != VERSION) {
      throw new IllegalStateException(
          "the database of %s has version %s of Cutline's tables, not %s"
                  .formatted(service, version, VERSION)
              + (version < VERSION ? ": " + file.formatted(version + 1) : ""));
    }
    String owner = state(connection).name();
    if (owner != null && !owner.equals(service)) {
      throw new IllegalStateException(
          "this is the database of %s, not %s".formatted(owner, service)
              + " (a service can't be renamed, because the other services know it by its name)");
    }
    return owner == null;
  }

  static Identity identity(Connection connection) throws SQLException {
    return Sql.one(
        connection,
        row ->
            new Identity(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getLong(5),
                row.getLong(6),
                row.getString(7),
                List.of((String[]) row.getArray(8).getArray()),
                row.getString(9),
                List.of((String[]) row.getArray(10).getArray()),
                row.getString(11)),
        "SELECT id, joined, "
            + SERVER
            + ", concat(host(inet_server_addr()), ':', inet_server_port(), '/',"
            + " replace(current_database(), ' ', '_')), relay_read, cut, control, joining::text[], restored, urls, "
            + REVISION
            + " FROM cutline.service");
  }

  /** Throws if a connection leads to another server than an earlier one did, such as a copy. */
  static void requireServer(Connection connection, String server) throws SQLException {
    if (!identity(connection).server().equals(server)) {
      throw serverChanged();
    }
  }

  static IllegalStateException serverChanged() {
    return new IllegalStateException(
        "the database server has changed: if this continues, check that its address leads to only one server");
  }

  static int set(Connection connection, String changes, Object... arguments) throws SQLException {
    return Sql.update(connection, "UPDATE cutline.service SET " + changes, arguments);
  }

  /**
   * Records a URL that leads to the database that has joined. Does nothing in any other database. A
   * backup's URL never pushes an older one out of the list, because each backup may use a new
   * tunnel.
   */
  static int addUrl(Connection connection, String url, boolean isBackup) throws SQLException {
    String change =
        "urls = (%s)[:%s] WHERE ? <> ALL (urls) AND %s"
            .formatted(isBackup ? "urls || ?::text" : "?::text || urls", MAX_URLS, HAS_JOINED);
    return set(connection, change, url, url);
  }

  /**
   * Notes the database's next id, and keeps the ids of earlier attempts, whose entries may still be
   * in flight. A database that is new or was chosen forgets the URLs of the one from which it was
   * copied. It stores its own now, in case its server crashes during the join.
   */
  static int beginJoin(Connection connection, String id, String url) throws SQLException {
    String changes =
        "joining = (?::uuid || joining)[:?], urls = CASE WHEN joined <> 'chosen' THEN urls ELSE ARRAY[?::text] END";
    return set(connection, changes, id, MAX_JOINING, url);
  }

  static int join(Connection connection, String id, String server, String control, long number)
      throws SQLException {
    String changes =
        "id = ?::uuid, joining = '{}', joined = ?, relay_read = ?, control = ?, announced = greatest(announced, ?)";
    return set(connection, changes, id, server, number, control, number);
  }

  /**
   * Lets a stopped service continue. Also takes the right to relay away from the current relay,
   * which then reads the positions of all channels again.
   *
   * @param newest the last entry in the control topic. Cuts up to this number are skipped, because
   *     the database may have lost them
   */
  static int resume(Connection connection, long newest) throws SQLException {
    set(connection, NO_RELAY + ", stopped = NULL, accepted = accepted + 1");
    return skipCut(connection, newest);
  }

  /** Starts a new epoch, with new topics, from the state that was restored from a backup. */
  static int restart(Connection connection, long epoch, String backup) throws SQLException {
    Sql.update(connection, "DELETE FROM cutline.topic");
    String changes =
        "epoch = ?, restored = ?, joined = NULL, announced = 0, cut = 0, stopped = NULL, ";
    return set(connection, changes + NO_RELAY, epoch, backup);
  }

  /** Marks a cut as made that wasn't. Returns 0 if it had been made after all. */
  static int skipCut(Connection connection, long snapshot) throws SQLException {
    String sql = "announced = greatest(announced, ?), cut = ? WHERE cut < ? AND stopped IS NULL";
    return set(connection, sql, snapshot, snapshot, snapshot);
  }

  /**
   * The right to assign numbers to a service's messages, and to make the service's cuts. Only one
   * instance has this right at a time. A session lock wouldn't work, because a connection pool may
   * run each transaction in a different session.
   */
  record RelayRight(Database database, String instance) {

    private static final int SECONDS = 3;
    static final Duration TERM = Duration.ofSeconds(SECONDS);

    private static final String INTERVAL = "interval '" + SECONDS + " s'";
    private static final String IS_KEPT = "AND %s AND %s".formatted(HAS_JOINED, IS_VALID);
    private static final String OWN = State.QUERY + " WHERE relay = ? " + IS_KEPT;

    /**
     * Thrown if another instance may be relaying now, or if the database or its server has changed.
     */
    static final class Lost extends Exception {
      private static final long serialVersionUID = 1;

      Lost() {
        super("this instance has lost the right to send the service's messages");
      }
    }

    /**
     * Reserves the right, which takes effect after {@link #confirm}. Returns {@code null} if
     * another instance has the right, or if the service has stopped.
     */
    @Nullable State take(Duration lockTimeout) throws Exception {
      String sql =
          "SET LOCAL lock_timeout = %s; ".formatted(lockTimeout.toMillis())
              + extension(", relay_ready = false", "OR NOT (%s)".formatted(IS_VALID));
      return database.atOnce(State::of, sql, instance, 0).stream().findAny().orElse(null);
    }

    /** Extends the right while the relay is starting, even if it has expired. */
    void renew() throws Exception {
      extend("", "", 0);
    }

    /** Call this when the control topic has been read up to the entry {@code read}. */
    void confirm(long read) throws Exception {
      extend(", relay_ready = true, relay_read = n", "", read);
    }

    /** Extends the right, and locks the row until the transaction ends. */
    State keep(Connection connection) throws SQLException, Lost {
      // Change the row rarely: while a dump is running, the database keeps all versions of the row.
      String sql =
          OWN + " AND relay_until > clock_timestamp() + 0.8 * " + INTERVAL + " FOR NO KEY UPDATE";
      List<State> fresh = Sql.query(connection, State::of, sql, instance);
      return require(
          fresh.isEmpty()
              ? Sql.query(connection, State::of, extension("", IS_KEPT), instance, 0)
              : fresh);
    }

    /**
     * Reads from the database in which this instance has the right. After a failover, a pool may
     * also have connections to the old primary.
     */
    <T> T read(Transactions.Work<T> query) throws Exception {
      return database.transaction(connection -> {
        require(Sql.query(connection, State::of, OWN, instance));
        return query.in(connection);
      });
    }

    void announce(long snapshot) throws Exception {
      extend(", announced = greatest(announced, n)", IS_KEPT, snapshot);
    }

    /**
     * Marks the cut for an announced snapshot as made, and returns the cut before. If the right has
     * expired, this still marks the cut, which is as safe as skipping it.
     *
     * @param read the last entry in the control topic to which the relay has reacted
     */
    long cut(long snapshot, long read) throws Exception {
      String sql =
          """
          %s FOR NO KEY UPDATE;
          UPDATE cutline.service SET cut = greatest(cut, ?), relay_read = greatest(relay_read, ?)
          WHERE relay = ? AND %s\
          """
              .formatted(OWN, HAS_JOINED);
      return require(database.atOnce(State::of, sql, instance, snapshot, read, instance)).cut();
    }

    void release() throws Exception {
      database.transaction(
          connection -> set(connection, "relay_until = '-infinity' WHERE relay = ?", instance));
    }

    private void extend(String changes, String condition, long number) throws Exception {
      require(database.atOnce(State::of, extension(changes, condition), instance, number));
    }

    /** The statement's parameters are the instance and a number, which {@code changes} calls n. */
    private static String extension(String changes, String condition) {
      return """
      UPDATE cutline.service SET relay = i, relay_until = clock_timestamp() + %s %s
      FROM (SELECT ?::text, ?::bigint) AS given (i, n)
      WHERE stopped IS NULL AND (relay = i %s) RETURNING %s
      """
          .formatted(INTERVAL, changes, condition, State.COLUMNS);
    }

    private static State require(List<State> states) throws Lost {
      return states.stream().findAny().orElseThrow(Lost::new);
    }
  }
}
