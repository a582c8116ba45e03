package cutline.backup;

import static cutline.servers.PostgresCluster.BACKUP;
import static cutline.servers.PostgresCluster.SUPERUSER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Session;
import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A server with the database {@code shop}, and a new one to restore it to. Both have a provider's
 * administrator, who is no superuser. {@code -Dcutline.postgresql=DIR} chooses other server
 * programs.
 *
 * <p>Creating a server takes seconds, so all tests use the same two, one test at a time.
 */
final class TwoServers implements AutoCloseable {

  static final String MASTER = "master";
  private static final Pattern ADVICE = Pattern.compile("add (\"\\w+\": .*?) beside its \"url\"");

  private static final List<PostgresCluster> SHARED = new ArrayList<>();

  final PostgresCluster source = server(0);
  final PostgresCluster target = server(1);
  final Path directory = Files.createTempDirectory(PostgresCluster.scratch(), "backups");

  /** The keys beside the URL. */
  final ObjectNode options = JsonMapper.shared().createObjectNode();

  String name = "shop";

  TwoServers() throws Exception {
    source.execute("CREATE DATABASE shop OWNER app TEMPLATE template0");
  }

  private static PostgresCluster server(int index) throws Exception {
    Fixture.requireClientPrograms();
    Path programs =
        Optional.ofNullable(System.getProperty("cutline.postgresql"))
            .map(Path::of)
            .or(PostgresCluster::installed)
            .orElseThrow();
    if (index == SHARED.size()) {
      SHARED.add(
          new PostgresCluster(programs, "fsync = off\nautovacuum = off\nwal_level = logical"));
    }
    PostgresCluster server = SHARED.get(index);
    server.execute(
        "CREATE ROLE master LOGIN CREATEROLE CREATEDB PASSWORD '%s'"
            .formatted(PostgresCluster.PASSWORD));
    return server;
  }

  /** Makes the source large enough to be dumped with several jobs. */
  void addBallast() throws Exception {
    inSource(
        SUPERUSER,
        "CREATE TABLE public.ballast AS SELECT pg_catalog.repeat('x', 1000) FROM pg_catalog.generate_series(1, 10000)");
  }

  void createTarget(String clauses) throws Exception {
    target.execute("DROP DATABASE IF EXISTS %s (FORCE)".formatted(name));
    target.execute("CREATE DATABASE %s TEMPLATE template0 %s".formatted(name, clauses));
  }

  List<String> inSource(String role, String sql) throws Exception {
    return Fixture.sql(source.url("shop", role), sql);
  }

  List<String> inTarget(String role, String sql) throws Exception {
    return Fixture.sql(target.url(name, role), sql);
  }

  List<String> targetDatabases() throws Exception {
    return Fixture.sql(
        target.url("postgres", SUPERUSER), "SELECT datname FROM pg_database WHERE oid >= 16384");
  }

  void set(String keys) {
    options.setAll(JsonMapper.shared().readValue("{" + keys + "}", ObjectNode.class));
  }

  /** Changes the configuration as a message advises. */
  void follow(String message) {
    Matcher advice = ADVICE.matcher(message);
    assertThat(advice.find()).as(message).isTrue();
    set(advice.group(1));
  }

  /** Loads a dump with the recipe that {@code databases.md} has under a heading. */
  void loadByHand(Backup backup, String role, String heading) throws Exception {
    options.put("unchecked", backup.manifest().id());
    String advice = reasons(() -> restore(backup, role)).getFirst();
    assertThat(advice).contains("ready for you");
    String page = Files.readString(Path.of("../../docs/backup/databases.md"));
    String recipe = page.substring(page.indexOf("### " + heading)).split("```(sh)?", -1)[1];
    ProcessBuilder shell = PostgresCluster.program(List.of("sh", "-ec", recipe));
    Path programs = Path.of(tool(target, name, SUPERUSER).path("psql")).resolveSibling("");
    shell.environment().merge("PATH", programs.toString(), (rest, first) -> first + ":" + rest);
    shell.environment().put("dump", backup.directory() + "/shop.dump");
    shell.environment().put("url", advice.replaceFirst(".*--dbname='(.*?)'.*", "$1"));
    new Child(shell.start()).assertSucceeds();
  }

  /** Runs a restore whose load fails, and returns its errors. Then accepts what was loaded. */
  String acceptFailedLoad(Backup backup, String role) {
    List<String> reasons = reasons(() -> restore(backup, role));
    assertThat(reasons.getLast()).contains("only partly loaded");
    follow(reasons.getLast());
    return String.join("\n", reasons);
  }

  String json(String url) {
    return "{\"databases\": {\"shop\": %s}}".formatted(options.deepCopy().put("url", url));
  }

  Backup take() throws Exception {
    return Backup.take(
        Configuration.parse(json(source.url("shop", BACKUP))),
        directory,
        BackupMethod.DUMP,
        _ -> {});
  }

  List<String> restore(Backup backup, String role) throws Exception {
    return backup.restore(Configuration.parse(json(target.url(name, role))), Trust.SIGNED, _ -> {});
  }

  /** Loads the dump, but leaves the restore unfinished. */
  void restoreAlmost(Backup backup) throws Exception {
    restoreAlmost(backup, SUPERUSER);
  }

  void restoreAlmost(Backup backup, String role) throws Exception {
    Fixture.restoreUntil(
        "Restored and analyzed", backup, Configuration.parse(json(target.url(name, role))));
  }

  /** Returns why a restore is refused, and asserts that it has changed nothing on the server. */
  List<String> refusals(Backup backup, String role) throws Exception {
    List<String> before = lines(tool(target, "postgres", SUPERUSER).run("pg_dumpall"));
    List<String> reasons = reasons(() -> restore(backup, role));
    assertThat(lines(tool(target, "postgres", SUPERUSER).run("pg_dumpall"))).isEqualTo(before);
    return reasons;
  }

  static List<String> reasons(Callable<?> failing) {
    BackupException failure = catchThrowableOfType(BackupException.class, failing::call);
    assertThat(failure).isNotNull();
    return failure.reasons();
  }

  static PostgresTool tool(PostgresCluster server, String name, String role) throws Exception {
    Database database =
        Database.parse("test", server.url(name, role)).withOptions(Map.of("role", "none"));
    try (Session session = Session.open(database)) {
      return new PostgresTool(database, session.version());
    }
  }

  /** Compares the dumps of both databases, including their own properties. */
  void assertSame() throws Exception {
    assertThat(
            lines(tool(target, name, SUPERUSER).run("pg_dump", "--create").replace(name, "shop")))
        .isEqualTo(lines(tool(source, "shop", SUPERUSER).run("pg_dump", "--create")));
  }

  void assertSameRoles() throws Exception {
    assertThat(roles(target)).isEqualTo(roles(source));
  }

  private static List<String> roles(PostgresCluster server) throws Exception {
    return lines(
        tool(server, "postgres", SUPERUSER)
            .run("pg_dumpall", "--roles-only", "--no-role-passwords"));
  }

  private static List<String> lines(String dump) {
    return dump.lines().filter(line -> !line.matches("\\\\(un)?restrict \\w+")).sorted().toList();
  }

  @Override
  public void close() throws IOException {
    source.wipe();
    target.wipe();
  }
}
