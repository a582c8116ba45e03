package cutline.postgres;

import java.net.UnknownHostException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientException;
import java.util.List;
import java.util.Locale;

/** Interprets errors by their SQLSTATE (PostgreSQL's manual, appendix A). */
final class SqlErrors {

  static final String READ_ONLY = "25006";
  static final String NO_SCHEMA = "3F000";
  static final String LOCKED = "55P03";

  /**
   * The SQLSTATE for a session that is shared with other clients. The server uses it for a missing
   * prepared statement, which is a symptom of that, and {@link Poolers} uses it, too.
   */
  static final String SHARED_SESSION = "26000";

  private static final String DUPLICATE_STATEMENT = "42P05";

  /** The classes of lost connections, conflicts, exhausted resources, shutdowns and I/O errors. */
  private static final List<String> TRANSIENT =
      List.of("08", "40", "53", "57", "58", READ_ONLY, LOCKED);

  private SqlErrors() {}

  static SQLException readOnly() {
    return new SQLException("the server is read-only", READ_ONLY);
  }

  /**
   * Returns whether the session is worth keeping after this error. After a timeout, the server may
   * be gone, and a read-only server may no longer be the primary. In both cases, only a new
   * connection can find the primary.
   */
  static boolean keepsSessionUsable(SQLException e) {
    return isTransient(e)
        && !(e instanceof SQLTimeoutException)
        && !READ_ONLY.equals(e.getSQLState());
  }

  static boolean isTransient(SQLException e) {
    return e instanceof SQLTransientException
        || TRANSIENT.stream().anyMatch(String.valueOf(e.getSQLState())::startsWith);
  }

  /**
   * Returns the first line of the error. The server's details are left out, because they may quote
   * stored data.
   */
  static String reason(SQLException e) {
    String line = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    String reason =
        line.replaceFirst("^(ERROR|FATAL): ", "").replaceFirst("\\.( Check that .*)?$", "");
    return e.getCause() instanceof UnknownHostException host
        ? "the host %s is unknown".formatted(host.getMessage())
        : reason;
  }

  /** Returns the {@link #reason}, followed by what to do about it, if we know. */
  static String withRemedy(SQLException e) {
    // The driver gives these two errors the same SQLSTATE as a missing password, so only its
    // text tells them apart.
    if (reason(e).toLowerCase(Locale.ROOT).contains("channel binding")) {
      return reason(e)
          + "; use a SCRAM login, or have the server's certificate checked instead: put sslmode=verify-full into the URL, without channelBinding. On a private network, sslmode=disable turns TLS off";
    }
    if ("08004".equals(e.getSQLState()) && reason(e).contains("SSL")) {
      return reason(e)
          + "; turn on TLS at the server, ideally with a certificate for sslmode=verify-full. On a private network, you can put sslmode=disable into the URL instead, without channelBinding";
    }
    if (reason(e).contains("PKIX path") || reason(e).contains("root certificate")) {
      return reason(e)
          + "; put the certificate of the server's authority into ~/.postgresql/root.crt, or name its file in the URL's sslrootcert";
    }
    return reason(e)
        + switch (String.valueOf(e.getSQLState())) {
          case "08001" -> "; check the address, and that a primary server is running there";
          case "08004", "28P01" ->
              "; check the user and its password. If you give no password, it is read from ~/.pgpass (with several hosts, under *:*)";
          case "08P01" -> // PgBouncer refuses the parameter that the driver makes of currentSchema.
              reason(e).endsWith("search_path")
                  ? "; leave currentSchema out of the URL, and call store(dataSource, schema)"
                  : "";
          case "3D000", NO_SCHEMA -> "; create it, with this role as its owner";
          case "42501" ->
              reason(e).contains(" pg_")
                  ? "; let this role use it, as every role may by default"
                  : "; use a role that owns the schema and its tables";
          case READ_ONLY -> "; connect to the primary, with targetServerType=primary";
          case SHARED_SESSION, DUPLICATE_STATEMENT, Statements.CHECK_FAILED ->
              "; connect directly or through a session pooler, not through a transaction pooler";
          default -> "";
        };
  }
}
