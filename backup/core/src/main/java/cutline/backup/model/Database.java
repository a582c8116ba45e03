package cutline.backup.model;

import static cutline.backup.model.ConfigurationParser.require;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.net.URL;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How to connect to a database, through JDBC or with PostgreSQL's client programs.
 *
 * <p>Unless its settings have an {@code sslmode}, a database that isn't on a loopback address needs
 * TLS with channel binding. The server then has to prove that it knows the password before it gets
 * any data, and its certificate may be self-signed.
 *
 * @param name its name in the configuration
 * @param hosts one or more of {@code host:port}
 * @param dbname its name on the server
 * @param settings the JDBC driver's settings, which may include a password
 */
public record Database(
    String name, List<String> hosts, String dbname, Map<String, String> settings) {

  /** A name is part of a file's name. */
  static final Pattern NAME = Pattern.compile("\\w[\\w-]{0,99}");

  static final String EXAMPLE = "postgresql://USER@HOST:5432/DATABASE";

  static final String ESCAPES = ". In a user or a password, write @ as %40, / as %2F, and % as %25";

  private static final String HOST = "(?:[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::\\d{1,5})?";
  private static final Pattern URL =
      Pattern.compile(
          "postgres(?:ql)?://(?:(?<user>[^:@/]+)(?::(?<password>[^@/]*))?@)?"
              + "(?<hosts>%1$s(?:,%1$s)*)/(?<dbname>[^?@]+)(?:\\?(?<query>.+))?".formatted(HOST));

  /** Other names aren't looked up, because they could have another address when we connect. */
  private static final Pattern LOOPBACK =
      Pattern.compile(
          "(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::ffff:127(\\.\\d{1,3}){3}]|\\[[0:]+:0*1]):\\d+");

  /** The driver's settings, and the environment variables that mean the same. */
  private static final Map<String, String> VARIABLES =
      Map.of(
          "user", "PGUSER",
          "password", "PGPASSWORD",
          "options", "PGOPTIONS",
          "channelBinding", "PGCHANNELBINDING",
          "requireAuth", "PGREQUIREAUTH",
          "sslmode", "PGSSLMODE",
          "sslrootcert", "PGSSLROOTCERT",
          "sslcert", "PGSSLCERT",
          "sslkey", "PGSSLKEY",
          "ApplicationName", "PGAPPNAME");

  /** These can make libpq reject servers to which the driver would send the password. */
  private static final Pattern UNENFORCEABLE =
      Pattern.compile(
          "(PGSSLCRL(DIR)?|PGSERVICE)=.+|PGREQUIRESSL=1.*|PGSSLMINPROTOCOLVERSION=(?i:TLSv1.3)|PGGSSENCMODE=require");

  /** Copies the collections, and adds the default settings for TLS. */
  @JsonCreator(mode = JsonCreator.Mode.DISABLED)
  public Database {
    hosts = List.copyOf(hosts);
    settings = new HashMap<>(settings);
    for (String key : List.of("sslmode", "sslrootcert", "channelBinding", "requireAuth")) {
      settings.remove(key, "");
    }
    // The driver ignores the case, but libpq doesn't.
    settings.computeIfPresent("sslmode", (_, mode) -> mode.toLowerCase(Locale.ROOT));
    if (!settings.containsKey("sslmode") && !hosts.stream().allMatch(LOOPBACK.asMatchPredicate())) {
      settings.put("sslmode", "require");
      settings.putIfAbsent("channelBinding", "require");
    }
    settings = Map.copyOf(settings);
  }

  /**
   * {@return the database that a URL names} Variables such as {@code PGPASSWORD} fill in what it
   * lacks. As in {@code psql}, {@code require} also checks the certificate if there is a root
   * certificate. The constructor doesn't do that, so give it {@code verify-ca} or {@code
   * verify-full}.
   *
   * @param name its name in the configuration
   * @param url as in {@code postgresql://USER@HOST:5432/DATABASE}
   * @throws IllegalArgumentException if the URL is invalid
   */
  public static Database parse(String name, String url) {
    return parse(name, url, System.getenv());
  }

  static Database parse(String name, String url, Map<String, String> environment) {
    Matcher parts = URL.matcher(url);
    require(
        parts.matches() && !url.matches(".*%(?!\\p{XDigit}{2}).*"),
        "must be like " + EXAMPLE + ESCAPES);
    Map<String, String> settings = new HashMap<>();
    VARIABLES.forEach(
        (key, variable) -> settings.computeIfAbsent(key, _ -> environment.get(variable)));
    for (String key : List.of("user", "password")) {
      if (parts.group(key) != null) {
        settings.put(key, decoded(parts.group(key)));
      }
    }
    if (parts.group("query") != null) {
      for (String parameter : parts.group("query").split("&", -1)) {
        String[] pair =
            parameter
                .replaceFirst("^channel_binding=", "channelBinding=")
                .replaceFirst("^require_auth=", "requireAuth=")
                .split("=", 2);
        require(
            pair.length == 2 && VARIABLES.containsKey(pair[0]),
            "may only set sslmode, sslrootcert, sslcert, sslkey, channel_binding, require_auth and options");
        settings.put(pair[0], decoded(pair[1]));
      }
    }
    require(
        !"system".equals(settings.get("sslrootcert")),
        "can't use sslrootcert=system, which Java's driver doesn't know: name your system's file of certificates, as in sslmode=verify-full&sslrootcert=/etc/ssl/certs/ca-certificates.crt");
    List<String> hosts =
        Stream.of(parts.group("hosts").split(",", -1))
            .map(host -> host.matches(".*:\\d+") ? host : host + ":5432")
            .toList();
    return new Database(name, hosts, decoded(parts.group("dbname")), settings)
        .asStrictAsLibpq(environment)
        .as("cutline");
  }

  /**
   * The driver connects before any client program, so it must reject the servers that they would.
   * If there is a root certificate, libpq checks the server's certificate even in the mode {@code
   * require}. The driver does that only from {@code verify-ca} on, so it gets that mode.
   */
  private Database asStrictAsLibpq(Map<String, String> environment) {
    environment.forEach((variable, value) ->
        require(
            !UNENFORCEABLE.matcher(variable + "=" + value).matches(),
            "can't be used with %s, which Java's driver can't obey: unset that variable"
                .formatted(variable)));
    Path own =
        Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".postgresql");
    String roots = settings.getOrDefault("sslrootcert", own.resolve("root.crt").toString());
    String mode = settings.getOrDefault("sslmode", "");
    if (!mode.matches("require|verify.*") || !Files.exists(Path.of(roots))) {
      return this;
    }
    require(
        !Files.exists(own.resolve("root.crl")),
        "can't be used with %s, because Java's driver can't reject revoked certificates: move that file, or run as another user"
            .formatted(own.resolve("root.crl")));
    Map<String, String> changed = new HashMap<>(settings);
    changed.put("sslrootcert", roots);
    changed.replace("sslmode", "require", "verify-ca");
    return new Database(name, hosts, dbname, changed);
  }

  /** The name is the key of the URL's entry, so {@link Configuration} adds it later. */
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static Database unnamed(String url) {
    return parse("", url);
  }

  Database named(String other) {
    return new Database(other, hosts, dbname, settings);
  }

  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  /**
   * {@return this database with another name for its connections}
   *
   * @param application the new {@code application_name}
   */
  public Database as(String application) {
    Map<String, String> changed = new HashMap<>(settings);
    changed.put("ApplicationName", application);
    return new Database(name, hosts, dbname, changed);
  }

  /**
   * {@return another database on the same server}
   *
   * @param other its name there
   */
  public Database sibling(String other) {
    return new Database(name, hosts, other, settings);
  }

  /**
   * {@return this database with settings that override those of the database and the role} The
   * user's own {@code options} override these in turn.
   *
   * @param options the server's settings, with values that contain no blanks
   */
  public Database withOptions(Map<String, String> options) {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(options).forEach((key, value) -> text.append("-c %s=%s ".formatted(key, value)));
    Map<String, String> changed = new HashMap<>(settings);
    changed.put("options", text + settings.getOrDefault("options", ""));
    return new Database(name, hosts, dbname, changed);
  }

  /**
   * {@return this database with settings that override all others, even the user's own}
   *
   * @param options as in {@code -c TimeZone=UTC}
   */
  public Database withFinalOptions(String options) {
    Map<String, String> changed = new HashMap<>(settings);
    changed.merge("options", options, "%s %s"::formatted);
    return new Database(name, hosts, dbname, changed);
  }

  /** {@return its hosts and its name, as in a URL} */
  public String address() {
    return String.join(",", hosts) + "/" + URLEncoder.encode(dbname, UTF_8);
  }

  /**
   * {@return the variables for client programs} On a command line, anyone could read the password.
   */
  public Map<String, String> environment() {
    Map<String, String> variables = new TreeMap<>();
    settings.forEach((key, value) -> variables.put(requireNonNull(VARIABLES.get(key)), value));
    for (String host : hosts) {
      int colon = host.lastIndexOf(':');
      variables.merge(
          "PGHOST", host.substring(0, colon).replaceAll("[\\[\\]]", ""), "%s,%s"::formatted);
      variables.merge("PGPORT", host.substring(colon + 1), "%s,%s"::formatted);
    }
    variables.put("PGDATABASE", dbname);
    variables.put("PGTARGETSESSIONATTRS", "primary");
    return variables;
  }

  /**
   * {@return a refusal that names this database}
   *
   * @param why continues "database x ..."
   */
  public BackupException refused(String why) {
    return BackupException.refused(this + " " + why);
  }

  /** Leaves out the settings, which may include a password. */
  @Override
  public String toString() {
    return "database " + name;
  }
}
