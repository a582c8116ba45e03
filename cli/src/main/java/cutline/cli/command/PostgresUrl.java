package cutline.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import cutline.bank.config.Member;
import cutline.postgres.Schema;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A database's address in {@code --store}. It may contain a password by mistake, so no error
 * repeats it.
 *
 * <p>As in {@code psql}, a setting comes from the URL, or else from the service that the URL names,
 * or else from the environment.
 *
 * @param address the URL without its user and parameters
 */
record PostgresUrl(String address, DataSource source, Schema schema) {

  private static final Pattern URL =
      Pattern.compile(
          "postgres(?:ql)?://(?:(?<user>[^:@/?]+)(?::(?<password>[^@/?]+)?)?@)?"
              + "(?<database>[\\w.:,%\\[\\]-]+/[^/?&;=@]+)(?:\\?(?<parameters>.*))?");

  private static final Pattern PARAMETER = Pattern.compile("(\\w+)=(.*)");

  /** Matches anywhere, so that a mistyped separator can't hide a password in another value. */
  private static final Pattern PASSWORD = Pattern.compile("(?i)(ssl)?password=");

  private static final String PASSWORD_PLACES = "~/.pgpass or PGPASSWORD";

  /**
   * With these, the driver finds the primary among several hosts, even if one of them is silent.
   */
  private static final Map<PGProperty, String> DEFAULTS =
      Map.of(
          PGProperty.TARGET_SERVER_TYPE, "primary",
          PGProperty.CONNECT_TIMEOUT, "5",
          PGProperty.SOCKET_TIMEOUT, "10",
          PGProperty.APPLICATION_NAME, "cutline");

  /** libpq's variables, which the driver itself doesn't read. */
  private static final Map<PGProperty, String> VARIABLES =
      Map.of(
          PGProperty.PASSWORD, "PGPASSWORD",
          PGProperty.SSL_MODE, "PGSSLMODE",
          PGProperty.SSL_ROOT_CERT, "PGSSLROOTCERT",
          PGProperty.SSL_CERT, "PGSSLCERT",
          PGProperty.SSL_KEY, "PGSSLKEY",
          PGProperty.CHANNEL_BINDING, "PGCHANNELBINDING",
          PGProperty.REQUIRE_AUTH, "PGREQUIREAUTH");

  /** These can make libpq reject servers to which the driver would send the password. */
  private static final Pattern UNENFORCEABLE =
      Pattern.compile(
          "(PGSSLCRL(DIR)?|PGSERVICE)=.+|PGREQUIRESSL=1.*|PGSSLMINPROTOCOLVERSION=(?i:TLSv1.3)|PGGSSENCMODE=require");

  static PostgresUrl parse(String text, Map<String, String> variables) throws CommandException {
    Matcher password = PASSWORD.matcher(text.replace("_", ""));
    if (password.find()) {
      throw exposed(
          password.group(1) == null
              ? PASSWORD_PLACES
              : "a section of ~/.pg_service.conf, and add service=SECTION to the URL");
    }
    Matcher url = URL.matcher(text);
    if (!url.matches() || text.matches(".*%(?!\\p{XDigit}{2}).*")) {
      throw invalid();
    }
    if (url.group("password") != null) {
      throw exposed(PASSWORD_PLACES);
    }
    Map<String, String> environment = new HashMap<>(variables);
    environment.values().removeIf(String::isEmpty);
    environment.putIfAbsent("HOME", System.getProperty("user.home"));

    Map<PGProperty, String> settings = settings(url);
    String service = settings.remove(PGProperty.SERVICE);
    if (service != null) {
      service(service, environment).forEach(settings::putIfAbsent);
    }
    // ssl=true is the driver's older word for verify-full.
    if (settings.getOrDefault(PGProperty.SSL, "false").matches("(?i)true|")) {
      settings.putIfAbsent(PGProperty.SSL_MODE, "verify-full");
    }
    VARIABLES.forEach((key, name) -> settings.computeIfAbsent(key, _ -> environment.get(name)));
    DEFAULTS.forEach(settings::putIfAbsent);

    String address = "postgresql://" + url.group("database");
    String secret = settings.remove(PGProperty.PASSWORD);
    // PgBouncer would refuse this parameter, or ignore it.
    String searchPath = settings.remove(PGProperty.CURRENT_SCHEMA);
    chooseTls(settings, source(address, settings).getServerNames(), environment);
    PGSimpleDataSource source = source(address, settings);
    // setUrl has copied the password from the file. Without it, each connection reads the file.
    source.setPassword(secret);
    Schema schema =
        searchPath == null || searchPath.isEmpty() ? Schema.OF_SESSION : Schema.firstOf(searchPath);
    return new PostgresUrl(address, source, schema);
  }

  private static Map<PGProperty, String> settings(Matcher url) throws CommandException {
    Map<PGProperty, String> settings = new EnumMap<>(PGProperty.class);
    if (url.group("user") != null) {
      settings.put(PGProperty.USER, decoded(url.group("user")));
    }
    for (String each :
        url.group("parameters") == null ? new String[0] : url.group("parameters").split("&", -1)) {
      Matcher parameter = PARAMETER.matcher(each);
      // Before an @, the name may be part of a password with a slash and a question mark.
      if (!parameter.matches() || (each.contains("@") && named(parameter.group(1)).isEmpty())) {
        throw invalid();
      }
      settings.put(property(parameter.group(1), ""), decoded(parameter.group(2)));
    }
    return settings;
  }

  /** For libpq, a plus sign is no blank. */
  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  /** The driver reads these files, too, but rejects libpq's spelling, and doesn't say why. */
  private static Map<PGProperty, String> service(String name, Map<String, String> environment)
      throws CommandException {
    List<Path> files = new ArrayList<>();
    files.add(
        environment.containsKey("PGSERVICEFILE")
            ? Path.of(environment.get("PGSERVICEFILE"))
            : userFile(environment, "", ".pg_service.conf"));
    if (environment.containsKey("PGSYSCONFDIR")) {
      files.add(Path.of(environment.get("PGSYSCONFDIR"), "pg_service.conf"));
    }
    for (Path file : files) {
      List<String> lines = lines(file);
      int section = lines.indexOf("[" + name + "]");
      if (section < 0) {
        continue;
      }
      Map<PGProperty, String> settings = new EnumMap<>(PGProperty.class);
      for (int i = section + 1; i < lines.size() && !lines.get(i).startsWith("["); i++) {
        // The URL always has the address.
        if (!lines.get(i).matches("|#.*|\\w+=|(host|port|dbname)=.*")) {
          String place = "%s:%d: ".formatted(file, i + 1);
          Matcher parameter = PARAMETER.matcher(lines.get(i));
          if (!parameter.matches()) {
            throw refused(place + "write NAME=VALUE, without blanks around the =");
          }
          settings.putIfAbsent(property(parameter.group(1), place), parameter.group(2));
        }
      }
      return settings;
    }
    throw refused(
        "%s has no section for the URL's service; add it, or name another file in PGSERVICEFILE"
            .formatted(files.getFirst()));
  }

  private static List<String> lines(Path file) throws CommandException {
    try {
      return Files.exists(file)
          ? new String(Files.readAllBytes(file), UTF_8).lines().map(String::strip).toList()
          : List.of();
    } catch (IOException e) {
      throw refused(file + " can't be read; make it a file that this user may read");
    }
  }

  /** Returns where libpq looks for a user's file. Only Windows has {@code APPDATA}. */
  private static Path userFile(Map<String, String> environment, String directory, String name) {
    return environment.containsKey("APPDATA")
        ? Path.of(environment.get("APPDATA"), "postgresql", name)
        : Path.of(environment.getOrDefault("HOME", ""), directory, name);
  }

  /**
   * By default, the driver sends the password and the data to whoever answers, even without TLS. So
   * unless the user has chosen a mode, a server on another machine needs TLS with channel binding.
   * With that, it proves that it knows the password, and a self-signed certificate is enough.
   *
   * <p>If there is a root certificate, libpq checks the server's certificate even in the mode
   * {@code require}. The driver does that only from {@code verify-ca} on, so it gets that mode.
   */
  private static void chooseTls(
      Map<PGProperty, String> settings, String[] hosts, Map<String, String> environment)
      throws CommandException {
    for (var variable : environment.entrySet()) {
      if (UNENFORCEABLE.matcher(variable.getKey() + "=" + variable.getValue()).matches()) {
        throw refused(
            "PostgreSQL's JDBC driver can't obey %s; unset it for this process"
                .formatted(variable.getKey()));
      }
    }
    String roots = settings.remove(PGProperty.SSL_ROOT_CERT);
    if ("system".equals(roots)) {
      // For libpq, this word means the system's authorities. The driver would look for a file.
      settings.putIfAbsent(PGProperty.SSL_FACTORY, "org.postgresql.ssl.DefaultJavaSSLFactory");
      if (!settings
          .computeIfAbsent(PGProperty.SSL_MODE, _ -> "verify-full")
          .equals("verify-full")) {
        throw refused(
            "sslrootcert=system (or PGSSLROOTCERT) needs sslmode=verify-full, because anyone can get a certificate from a public authority");
      }
      return;
    }
    if (!settings.containsKey(PGProperty.SSL_MODE)
        && !Arrays.stream(hosts).allMatch(Member::isLoopbackHost)) {
      settings.put(PGProperty.SSL_MODE, "require");
      settings.putIfAbsent(PGProperty.CHANNEL_BINDING, "require");
    }
    if (roots == null || roots.isEmpty()) {
      roots = userFile(environment, ".postgresql", "root.crt").toString();
    }
    settings.put(PGProperty.SSL_ROOT_CERT, roots);
    if (Files.exists(Path.of(roots))) {
      settings.computeIfPresent(
          PGProperty.SSL_MODE, (_, mode) -> mode.equalsIgnoreCase("require") ? "verify-ca" : mode);
    }
    Path revoked = userFile(environment, ".postgresql", "root.crl");
    if (settings.getOrDefault(PGProperty.SSL_MODE, "").matches("(?i)verify.*")
        && Files.exists(revoked)) {
      throw refused(
          "PostgreSQL's JDBC driver can't reject the revoked certificates in %s; move that file, or run as another user"
              .formatted(revoked));
    }
  }

  private static PGSimpleDataSource source(String address, Map<PGProperty, String> settings)
      throws CommandException {
    PGSimpleDataSource source = new PGSimpleDataSource();
    try {
      source.setUrl(
          settings.entrySet().stream()
              .map(
                  each -> each.getKey().getName() + "=" + URLEncoder.encode(each.getValue(), UTF_8))
              .collect(joining("&", "jdbc:" + address + "?", "")));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw invalid();
    }
    return source;
  }

  /** The driver would ignore a misspelled currentSchema, and so use another bank's tables. */
  private static PGProperty property(String name, String place) throws CommandException {
    String advice =
        name.equals("target_session_attrs")
            ? "leave it out, because Cutline always connects to the primary"
            : "common ones are user, currentSchema and sslmode";
    return named(name)
        .orElseThrow(() ->
            refused(
                "%sPostgreSQL's JDBC driver has no parameter '%s'; %s"
                    .formatted(place, name, advice)));
  }

  /** Most of libpq's parameters differ from the driver's only in their spelling. */
  private static Optional<PGProperty> named(String name) {
    return Arrays.stream(PGProperty.values())
        .filter(each -> name.replace("_", "").equalsIgnoreCase(each.getName()))
        .findFirst();
  }

  private static CommandException exposed(String place) {
    return new CommandException(
        ExitCode.USAGE,
        "--store must not contain a password, because every user of this machine can read a command line; put it into "
            + place);
  }

  private static CommandException refused(String reason) {
    return new CommandException(ExitCode.USAGE, "--store: " + reason);
  }

  private static CommandException invalid() {
    return new CommandException(
        ExitCode.USAGE,
        "--store must be rocksdb, memory, or a URL such as postgresql://USER@HOST:5432/DATABASE, without a password");
  }
}
