package cutline.cli.command;

import cutline.bank.config.Member;
import cutline.postgres.Schema;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A database's address in {@code --store}. It may contain a password by mistake, so no error
 * repeats it.
 *
 * @param address the URL without its user and parameters
 */
record PostgresUrl(String address, DataSource source, Schema schema) {

  private static final Pattern URL =
      Pattern.compile(
          "postgres(?:ql)?://(?:(?<user>[^:@/?]+)(?::(?<password>[^@/?]+)?)?@)?"
              + "(?<database>[\\w.:,%\\[\\]-]+/[^/?&;=@]+)(?:\\?(?<parameters>.*))?");

  private static final Pattern PARAMETER = Pattern.compile("(\\w+)=.*");

  /** Matches anywhere, so that a mistyped separator can't hide a password in another value. */
  private static final Pattern PASSWORD = Pattern.compile("(?i)(ssl)?password=");

  private static final String PASSWORD_PLACES = "~/.pgpass or PGPASSWORD";

  /**
   * With these, the driver finds the primary among several hosts, even if one of them is silent.
   */
  private static final String DEFAULTS =
      "?targetServerType=primary&connectTimeout=5&socketTimeout=10&ApplicationName=cutline";

  /** {@code environment} may have libpq's variables, which the driver itself doesn't read. */
  static PostgresUrl parse(String text, Map<String, String> environment) throws CommandException {
    Matcher password = PASSWORD.matcher(text);
    if (password.find()) {
      throw exposed(
          password.group(1) == null
              ? PASSWORD_PLACES
              : "a section of ~/.pg_service.conf, and add service=SECTION to the URL");
    }
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw invalid();
    }
    if (url.group("password") != null) {
      throw exposed(PASSWORD_PLACES);
    }
    String address = "postgresql://" + url.group("database");
    StringBuilder parameters = new StringBuilder(userParameter(url.group("user")));
    for (String each :
        url.group("parameters") == null ? new String[0] : url.group("parameters").split("&", -1)) {
      check(each);
      parameters.append('&').append(each);
    }
    PGSimpleDataSource source = new PGSimpleDataSource();
    try {
      source.setUrl("jdbc:" + address + DEFAULTS + parameters);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw invalid();
    }
    // setUrl has copied the password from the file. Without it, each connection reads the file.
    source.setPassword(variable(environment, "PGPASSWORD"));
    chooseTls(source, environment);
    String searchPath = source.getCurrentSchema();
    source.setCurrentSchema(null); // PgBouncer would refuse the parameter, or ignore it.
    Schema schema =
        searchPath == null || searchPath.isEmpty() ? Schema.OF_SESSION : Schema.firstOf(searchPath);
    return new PostgresUrl(address, source, schema);
  }

  /**
   * By default, the driver sends the password and the data to whoever answers, even without TLS. So
   * unless the user has chosen a mode, a server on another machine needs TLS with channel binding.
   * With that, it proves that it knows the password, and a self-signed certificate is enough.
   */
  private static void chooseTls(PGSimpleDataSource source, Map<String, String> environment) {
    setDefault(source, PGProperty.CHANNEL_BINDING, variable(environment, "PGCHANNELBINDING"));
    String roots = variable(environment, "PGSSLROOTCERT");
    if ("system".equals(roots) && !isSet(source, PGProperty.SSL_ROOT_CERT)) {
      // For libpq, this word means the system's authorities. The driver would look for a file.
      setDefault(source, PGProperty.SSL_FACTORY, "org.postgresql.ssl.DefaultJavaSSLFactory");
    } else {
      setDefault(source, PGProperty.SSL_ROOT_CERT, roots);
    }
    // ssl=true is the driver's older word for verify-full, and any sslmode would override it.
    if (isSet(source, PGProperty.SSL_MODE) || source.isSsl()) {
      return;
    }
    String mode = variable(environment, "PGSSLMODE");
    if (mode != null) {
      source.setSslMode(mode);
    } else if (!Arrays.stream(source.getServerNames()).allMatch(Member::isLoopbackHost)) {
      source.setSslMode("require");
      setDefault(source, PGProperty.CHANNEL_BINDING, "require");
    }
  }

  /** The source's getters can't tell, because they fill in the driver's defaults. */
  private static boolean isSet(PGSimpleDataSource source, PGProperty property) {
    return source.getUrl().matches(".*[?&]%s=.*".formatted(property.getName()));
  }

  private static void setDefault(
      PGSimpleDataSource source, PGProperty property, @Nullable String value) {
    if (value != null && !isSet(source, property)) {
      source.setProperty(property, value);
    }
  }

  private static @Nullable String variable(Map<String, String> environment, String name) {
    String value = environment.get(name);
    return value == null || value.isEmpty() ? null : value;
  }

  /** In a parameter, two more characters are special than before the host. */
  private static String userParameter(@Nullable String user) {
    return user == null ? "" : "&user=" + user.replace("&", "%26").replace("+", "%2B");
  }

  /** The driver would ignore a misspelled currentSchema, and so use another bank's tables. */
  private static void check(String text) throws CommandException {
    Matcher parameter = PARAMETER.matcher(text);
    if (!parameter.matches()) {
      throw invalid();
    }
    String name = parameter.group(1);
    if (text.equals("sslrootcert=system")) {
      throw refused(
          "doesn't know sslrootcert=system; write sslmode=verify-full&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory instead");
    } else if (PGProperty.forName(name) == null) {
      // Before an @, the name may be part of a password with a slash and a question mark.
      throw text.contains("@")
          ? invalid()
          : refused("has no parameter '%s'; %s".formatted(name, advice(name)));
    }
  }

  /** Most of libpq's parameters differ from the driver's only in their spelling. */
  private static String advice(String name) {
    if (name.equals("target_session_attrs")) {
      return "leave it out, because Cutline always connects to the primary";
    }
    return Arrays.stream(PGProperty.values())
        .map(PGProperty::getName)
        .filter(name.replace("_", "")::equalsIgnoreCase)
        .map("write %s instead"::formatted)
        .findFirst()
        .orElse("common ones are user, currentSchema and sslmode");
  }

  private static CommandException exposed(String place) {
    return new CommandException(
        ExitCode.USAGE,
        "--store must not contain a password, because every user of this machine can read a command line; put it into "
            + place);
  }

  private static CommandException refused(String reason) {
    return new CommandException(ExitCode.USAGE, "--store: PostgreSQL's JDBC driver " + reason);
  }

  private static CommandException invalid() {
    return new CommandException(
        ExitCode.USAGE,
        "--store must be rocksdb, memory, or a URL such as postgresql://USER@HOST:5432/DATABASE, without a password");
  }
}
