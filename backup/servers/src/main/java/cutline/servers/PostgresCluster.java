package cutline.servers;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL server in a temporary directory. When this process ends, the server stops, too. */
public final class PostgresCluster implements Closeable {

  public static final String SUPERUSER = "postgres";

  /** An ordinary role that owns the databases and their tables. */
  public static final String OWNER = "app";

  /** A role that can only read. */
  public static final String BACKUP = "backup";

  /** {@link #recover} requires these settings, which archive the server's WAL. */
  public static final String ARCHIVED =
      """
      archive_mode = on
      archive_command = 'gzip -1 <%p >../archive/%f'
      restore_command = 'gunzip <../archive/%f >%p'
      """;

  /** The system property that tells PostgreSQL's driver where the servers' passwords are. */
  public static final String PASSWORD_FILE = "org.postgresql.pgpassfile";

  private static final Path INSTALLED = Path.of("/usr/lib/postgresql");
  private static final int MIN_VERSION = 14;
  private static final String START =
      "\"$2/postgres\" -D data & server=$!;"
          + " while kill -0 $server && ! grep -qs ^ready data/postmaster.pid; do sleep 0.1; done;"
          + " kill -0 $server";
  private static final String KILL = "kill -QUIT $server; wait $server; true";

  /** A random password, so that other users of this machine can't connect to the servers. */
  public static final String PASSWORD = UUID.randomUUID().toString();

  /** This script runs in {@code template1}, from which new databases are copied. */
  private static final String ROLES =
      """
      CREATE ROLE app LOGIN PASSWORD '%1$s'
      CREATE ROLE backup LOGIN PASSWORD '%1$s' IN ROLE pg_read_all_data
      GRANT EXECUTE ON FUNCTION pg_switch_wal() TO backup
      """
          .formatted(PASSWORD);

  /** A shell that deletes the password file when this process ends. */
  private static @Nullable ServerShell passwordFile;

  private final Path directory;
  private final ServerShell shell;
  private final int port = Ports.free();

  /**
   * Returns the program directory of the newest installed PostgreSQL, or an empty value if
   * PostgreSQL is missing or too old.
   */
  public static Optional<Path> installed() {
    if (!Files.isDirectory(INSTALLED)) {
      return Optional.empty();
    }
    try (Stream<Path> versions = Files.list(INSTALLED)) {
      return versions
          .map(version -> version.resolve("bin"))
          .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
          .max(Comparator.comparingDouble(PostgresCluster::version))
          .filter(bin -> version(bin) >= MIN_VERSION);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static double version(Path programs) {
    return Double.parseDouble(programs.getName(3).toString());
  }

  public static boolean isInstalled() {
    return installed().isPresent();
  }

  /** Returns the programs of the installed PostgreSQL, or else those in one of these jars. */
  public static Path programs(String classPath) throws IOException {
    Optional<Path> installed = installed();
    return installed.isPresent() ? installed.get() : EmbeddedPostgres.programs(classPath);
  }

  public PostgresCluster() throws IOException {
    this("");
  }

  /** Adds {@code settings} to {@code postgresql.conf}. */
  public PostgresCluster(String settings) throws IOException {
    this(programs(System.getProperty("java.class.path")), settings);
  }

  /** Runs the server whose programs are in the directory {@code programs}. */
  public PostgresCluster(Path programs, String settings) throws IOException {
    this(programs, Path.of(System.getProperty("java.io.tmpdir")), settings);
  }

  /** If this process runs as root, other users must have access to {@code parent}. */
  public PostgresCluster(Path programs, Path parent, String settings) throws IOException {
    this(programs, parent);
    shell.run(
        "mkdir archive && echo %s | \"$2/initdb\" -D base -U %s".formatted(PASSWORD, SUPERUSER)
            + " -A scram-sha-256 --pwfile=/dev/stdin --no-locale -E UTF8 --no-sync");
    shell.run(
        "printf \"%s\" | \"$2/postgres\" --single -D base template1"
            .formatted(ROLES.replace("\n", "\\n")));
    Files.writeString(
        directory.resolve("base/postgresql.conf"),
        """
        port = %d
        listen_addresses = '127.0.0.1'
        unix_socket_directories = ''
        %s
        """
            .formatted(port, settings),
        StandardOpenOption.APPEND);
    shell.run("cp -R base data");
    start();
  }

  private PostgresCluster(Path programs, Path parent) throws IOException {
    createPasswordFile();
    directory = Files.createTempDirectory(parent, "cutline-postgresql");
    shell = new ServerShell(directory, asOtherThanRoot(directory), KILL, programs.toString());
  }

  private static synchronized void createPasswordFile() throws IOException {
    if (passwordFile == null) {
      Path directory = Files.createTempDirectory("cutline-passwords");
      passwordFile = new ServerShell(directory, List.of(), "true");
      // libpq ignores a password file that other users can read, so use a private temporary file.
      Path file = Files.createTempFile(directory, "pgpass", "");
      Files.writeString(file, "*:*:*:*:" + PASSWORD);
      System.setProperty(PASSWORD_FILE, file.toString());
    }
  }

  public static ProcessBuilder program(List<String> command) {
    ProcessBuilder program = new ProcessBuilder(command).redirectErrorStream(true);
    String passwords = System.getProperty(PASSWORD_FILE);
    if (passwords != null) {
      program.environment().put("PGPASSFILE", passwords);
    }
    return program;
  }

  /**
   * Gives the directory to a different user if this process runs as root, because PostgreSQL
   * refuses to run as root. Returns a prefix that runs commands as that user, or an empty list.
   */
  private static List<String> asOtherThanRoot(Path directory) throws IOException {
    if (!Files.getAttribute(directory, "unix:uid").equals(0)) {
      return List.of();
    }
    Files.setOwner(
        directory,
        directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    Object user = Files.getAttribute(directory, "unix:uid");
    return List.of("setpriv", "--reuid=" + user, "--regid=" + user, "--clear-groups", "--");
  }

  /** Starts a standby that replicates this server asynchronously. PostgreSQL must be installed. */
  public PostgresCluster standby() throws IOException {
    PostgresCluster standby =
        new PostgresCluster(installed().orElseThrow(), directory.resolveSibling(""));
    standby.shell.run(
        "\"$2/pg_basebackup\" -D data -R -c fast -d 'host=127.0.0.1 port=%d user=%s password=%s'"
            .formatted(port, SUPERUSER, PASSWORD));
    Files.writeString(
        standby.directory.resolve("data/postgresql.conf"),
        "port = %d\n".formatted(standby.port),
        StandardOpenOption.APPEND);
    standby.start();
    return standby;
  }

  public void start() throws IOException {
    shell.run(START);
  }

  public void kill() throws IOException {
    shell.run(KILL);
  }

  /** Kills the server, and starts it again with the data and settings of its first start. */
  public void wipe() throws IOException {
    shell.run(KILL + " && rm -rf data && cp -R base data");
    start();
  }

  /**
   * Deletes the data, and recovers it with the settings in {@code target}. The server must use the
   * {@link #ARCHIVED} settings.
   */
  public void recover(String target) throws IOException {
    shell.run(KILL + " && rm -rf data && cp -R base data && touch data/recovery.signal");
    Files.writeString(
        directory.resolve("data/postgresql.conf"),
        target + "hot_standby = off\n",
        StandardOpenOption.APPEND);
    start();
  }

  public int port() {
    return port;
  }

  public String url(String database, String role) {
    return "postgresql://%s@127.0.0.1:%s/%s".formatted(role, port, database);
  }

  public String jdbcUrl(String database, String role) {
    return "jdbc:postgresql://127.0.0.1:%s/%s?user=%s".formatted(port, database, role);
  }

  /** Runs a shell command as the server's user, in the directory that contains {@code data}. */
  public void shell(String command) throws IOException {
    shell.run(command);
  }

  /** Returns a private directory that is deleted when this process ends. */
  public static Path scratch() throws IOException {
    createPasswordFile();
    return Path.of(System.getProperty(PASSWORD_FILE)).resolveSibling("");
  }

  public void create(String database) throws SQLException {
    execute("CREATE DATABASE %s OWNER %s".formatted(database, OWNER));
  }

  public void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(jdbcUrl("postgres", SUPERUSER))) {
      connection.createStatement().execute(sql);
    }
  }

  @Override
  public synchronized void close() throws IOException {
    shell.close();
  }
}
