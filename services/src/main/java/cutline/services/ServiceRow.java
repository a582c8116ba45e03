package cutline.services;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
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
   * different start time. The server has to read its id from a file, so use this only for joining.
   */
  static final String SERVER =
      "(SELECT concat(system_identifier, '.', %s) FROM pg_control_system())".formatted(PROCESS);

  private static final int VERSION = 1;

  /**
   * The state that most transactions need.
   *
   * @param id changes each time the service joins the other services
   * @param hasJoined false if the service has stopped, or if its database server has changed
   * @param isRelayed whether an instance is sending the service's messages
   * @param control the id of the control topic in which the service last joined
   * @param name the name of the service; {@code null} if no service has used the database yet
   */
  record State(
      String id,
      long epoch,
      long announced,
      long cut,
      boolean hasJoined,
      boolean isRelayed,
      @Nullable String control,
      @Nullable String name) {

    private static final String COLUMNS =
        "id, epoch, announced, cut, stopped IS NULL AND joined LIKE '%.' || "
            + PROCESS
            + ", relay_ready AND relay_until > clock_timestamp(), control, name";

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
          row.getString(8));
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
   */
  record Identity(
      String id,
      @Nullable String joined,
      String server,
      String address,
      long read,
      long cut,
      @Nullable String control) {}

  private ServiceRow() {}

  static State state(Connection connection) throws SQLException {
    return only(connection, State::of, "SELECT " + State.COLUMNS + " FROM cutline.service");
  }

  /**
   * Returns the state, and makes the transaction's commit wait until everything that was committed
   * before is on disk. PostgreSQL doesn't wait after transactions that only read, so this locks the
   * row. The lock blocks nobody.
   */
  static State durableState(Connection connection) throws SQLException {
    return only(
        connection, State::of, "SELECT " + State.COLUMNS + " FROM cutline.service FOR KEY SHARE");
  }

  private static <T> T only(Connection connection, Database.Row<T> row, String sql)
      throws SQLException {
    return Database.query(connection, row, sql).getFirst();
  }

  private static Optional<String> text(Connection connection, String sql) throws SQLException {
    return only(connection, row -> Optional.ofNullable(row.getString(1)), sql);
  }

  /**
   * Returns true if no service has used the database yet.
   *
   * @throws IllegalStateException if Cutline's tables are missing or have another version, or if
   *     the database belongs to another service
   */
  static boolean isNew(Connection connection, String service) throws SQLException {
    String file = "run V%s__cutline.sql from cutline-services";
    if (text(connection, "SELECT to_regclass('cutline.service')::text").isEmpty()) {
      throw new IllegalStateException(
          "Cutline's tables are missing from the database of %s: ".formatted(service)
              + file.formatted(1));
    }
    int version = only(connection, row -> row.getInt(1), "SELECT version FROM cutline.service");
    if (version != VERSION) {
      throw new IllegalStateException(
          "the database of %s has version %s of Cutline's tables, not %s"
                  .formatted(service, version, VERSION)
              + (version < VERSION ? ": " + file.formatted(version + 1) : ""));
    }
    Optional<String> owner = text(connection, "SELECT name FROM cutline.service");
    if (owner.isPresent() && !owner.get().equals(service)) {
      throw new IllegalStateException(
          "this is the database of %s, not %s".formatted(owner.get(), service)
              + " (a service can't be renamed, because the other services know it by its name)");
    }
    return owner.isEmpty();
  }

  /**
   * Returns the state of a service that has been started before.
   *
   * @throws IllegalStateException if the service has never been started, or if this is not its
   *     database
   */
  static State started(Connection connection, String service) throws SQLException {
    if (isNew(connection, service)) {
      throw new IllegalStateException("%s has never been started".formatted(service));
    }
    return state(connection);
  }

  static int setName(Connection connection, String service, long epoch) throws SQLException {
    return Database.update(
        connection,
        "UPDATE cutline.service SET name = ?, epoch = greatest(1, ?) WHERE name IS NULL",
        service,
        epoch);
  }

  static Identity identity(Connection connection) throws SQLException {
    return only(
        connection,
        row ->
            new Identity(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getLong(5),
                row.getLong(6),
                row.getString(7)),
        "SELECT id, joined, "
            + SERVER
            + ", concat(host(inet_server_addr()), ':', inet_server_port(), '/',"
            + " replace(current_database(), ' ', '_')), relay_read, cut, control FROM cutline.service");
  }

  static int join(Connection connection, String id, String server, String control, long number)
      throws SQLException {
    return Database.update(
        connection,
        "UPDATE cutline.service SET id = ?::uuid, joined = ?, relay_read = ?, control = ?,"
            + " announced = greatest(announced, ?)",
        id,
        server,
        number,
        control,
        number);
  }

  /** Returns why the service has stopped, if it has. */
  static Optional<String> stopped(Connection connection) throws SQLException {
    return text(connection, "SELECT stopped FROM cutline.service");
  }

  static int stop(Connection connection, String reason) throws SQLException {
    return Database.update(connection, "UPDATE cutline.service SET stopped = ?", reason);
  }

  /**
   * Lets a stopped service continue. Also takes the right to relay away from the current relay,
   * which then reads the positions of all channels again.
   *
   * @param newest the last entry in the control topic. Cuts up to this number are skipped, because
   *     the database may have lost them
   */
  static int resume(Connection connection, long newest) throws SQLException {
    return Database.update(
        connection,
        """
        UPDATE cutline.service SET stopped = NULL, relay = NULL, relay_until = '-infinity',
          announced = greatest(announced, ?), cut = greatest(cut, ?)
        """,
        newest,
        newest);
  }

  /** Returns when the last complete backup was taken, if there is one. */
  static Optional<Instant> backedUp(Connection connection) throws SQLException {
    return text(
            connection,
            "SELECT (extract(epoch FROM backed_up) * 1000)::bigint FROM cutline.service")
        .map(millis -> Instant.ofEpochMilli(Long.parseLong(millis)));
  }

  static int setBackedUp(Connection connection, long atMillis) throws SQLException {
    return Database.update(
        connection, "UPDATE cutline.service SET backed_up = to_timestamp(? / 1000.0)", atMillis);
  }

  /** Returns the backup with which this epoch started, if there is one. */
  static Optional<String> restored(Connection connection) throws SQLException {
    return text(connection, "SELECT restored FROM cutline.service");
  }

  /** Starts a new epoch with the state that was restored from a backup. */
  static int restart(Connection connection, long epoch, String backup) throws SQLException {
    return Database.update(
        connection,
        """
        UPDATE cutline.service SET epoch = ?, joined = NULL, announced = 0, cut = 0, relay = NULL,
          relay_until = '-infinity', stopped = NULL, restored = ?
        """,
        epoch,
        backup);
  }

  static int announce(Connection connection, long snapshot) throws SQLException {
    return Database.update(
        connection, "UPDATE cutline.service SET announced = greatest(announced, ?)", snapshot);
  }

  /**
   * Marks a cut as made.
   *
   * @param read the last entry in the control topic to which the relay has reacted
   */
  static int cut(Connection connection, long snapshot, long read) throws SQLException {
    return Database.update(
        connection,
        "UPDATE cutline.service SET cut = greatest(cut, ?), relay_read = greatest(relay_read, ?)",
        snapshot,
        read);
  }

  /** Marks a cut as made that wasn't. Returns 0 if it had been made after all. */
  static int skipCut(Connection connection, long snapshot) throws SQLException {
    return Database.update(
        connection,
        "UPDATE cutline.service SET announced = greatest(announced, ?), cut = ?"
            + " WHERE cut < ? AND stopped IS NULL",
        snapshot,
        snapshot,
        snapshot);
  }

  /**
   * Gives an instance the right to relay for {@code term}. It takes effect after {@link
   * #confirmRelay}. Returns {@code null} if another instance has the right, or if the service has
   * stopped.
   */
  static @Nullable State takeRelay(Connection connection, String instance, Duration term)
      throws SQLException {
    // Ignore an expiry time that is too far in the future. It must have been set while the server's
    // clock was wrong.
    return extendRelay(
        connection,
        instance,
        term,
        ", relay_ready = false",
        "relay = ? OR relay_until NOT BETWEEN clock_timestamp() AND clock_timestamp() + interval '%s ms'"
            .formatted(2 * term.toMillis()));
  }

  /** Extends an instance's right to relay, even if it has expired, unless another one has it. */
  static @Nullable State renewRelay(Connection connection, String instance, Duration term)
      throws SQLException {
    return extendRelay(connection, instance, term, "", "relay = ?");
  }

  /**
   * Extends an instance's right to relay, and locks the row until the transaction ends. Returns
   * {@code null} if the right has expired.
   */
  static @Nullable State keepRelay(Connection connection, String instance, Duration term)
      throws SQLException {
    // Change the row rarely: while a dump is running, the database keeps all versions of the row.
    List<State> states =
        Database.query(
            connection,
            State::of,
            """
            SELECT %s FROM cutline.service
            WHERE stopped IS NULL AND relay = ? AND relay_until > clock_timestamp() + ? * interval '1 ms'
            FOR NO KEY UPDATE
            """
                .formatted(State.COLUMNS),
            instance,
            term.toMillis() * 4 / 5);
    return states.isEmpty()
        ? extendRelay(
            connection, instance, term, "", "relay = ? AND relay_until > clock_timestamp()")
        : states.getFirst();
  }

  private static @Nullable State extendRelay(
      Connection connection, String instance, Duration term, String more, String condition)
      throws SQLException {
    List<State> states =
        Database.query(
            connection,
            State::of,
            """
            UPDATE cutline.service
            SET relay = ?, relay_until = clock_timestamp() + ? * interval '1 ms' %s
            WHERE stopped IS NULL AND (%s) RETURNING %s
            """
                .formatted(more, condition, State.COLUMNS),
            instance,
            term.toMillis(),
            instance);
    return states.isEmpty() ? null : states.getFirst();
  }

  static int confirmRelay(Connection connection, String instance, Duration term, long read)
      throws SQLException {
    return Database.update(
        connection,
        """
        UPDATE cutline.service SET relay_ready = true, relay_read = ?,
          relay_until = clock_timestamp() + ? * interval '1 ms'
        WHERE relay = ?
        """,
        read,
        term.toMillis(),
        instance);
  }

  static int releaseRelay(Connection connection, String instance) throws SQLException {
    return Database.update(
        connection,
        "UPDATE cutline.service SET relay_until = '-infinity' WHERE relay = ?",
        instance);
  }
}
