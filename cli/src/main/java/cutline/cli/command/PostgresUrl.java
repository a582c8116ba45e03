package cutline.cli.command;

import cutline.postgres.Schema;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A database's address in {@code --store}. It may contain a password, so no error repeats it.
 *
 * @param address the URL without its user, password and parameters
 */
record PostgresUrl(String address, DataSource source, Schema schema) {

  private static final Pattern URL =
      Pattern.compile(
          "postgres(?:ql)?://(?:(?<user>[^:@/?]+)(?::(?<password>[^@/?]*))?@)?"
              + "(?<database>[\\w.:,%\\[\\]-]+/[^/?&;=@]+)(?:\\?(?<parameters>.*))?");

  /**
   * A mistyped separator must not make a password part of a value that the server's errors quote.
   */
  private static final Pattern PARAMETER = Pattern.compile("(?i)(\\w+)=(?!.*password=).*");

  /**
   * With these, the driver finds the primary among several hosts, even if one of them is silent.
   */
  private static final String DEFAULTS =
      "?targetServerType=primary&connectTimeout=5&socketTimeout=10&ApplicationName=cutline";

  /** {@code otherPassword} is used if the URL has none; {@code null} for the password file. */
  static PostgresUrl parse(String text, @Nullable String otherPassword) throws CommandException {
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw invalid();
    }
    String address = "postgresql://" + url.group("database");
    StringBuilder parameters =
        new StringBuilder(parameter(url, "user") + parameter(url, "password"));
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
    if (parameters.indexOf("&password=") < 0) {
      // setUrl has copied the password from the file. Without it, each connection reads the file.
      source.setPassword(otherPassword == null || otherPassword.isEmpty() ? null : otherPassword);
    }
    String searchPath = source.getCurrentSchema();
    source.setCurrentSchema(null); // PgBouncer would refuse the parameter, or ignore it.
    Schema schema =
        searchPath == null || searchPath.isEmpty() ? Schema.OF_SESSION : Schema.firstOf(searchPath);
    return new PostgresUrl(address, source, schema);
  }

  /** Returns a part before the host as a parameter, in which two more characters are special. */
  private static String parameter(Matcher url, String name) {
    String value = url.group(name);
    return value == null || value.isEmpty()
        ? ""
        : "&" + name + "=" + value.replace("&", "%26").replace("+", "%2B");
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

  private static CommandException refused(String reason) {
    return new CommandException(ExitCode.USAGE, "--store: PostgreSQL's JDBC driver " + reason);
  }

  private static CommandException invalid() {
    return new CommandException(
        ExitCode.USAGE,
        "--store must be rocksdb, memory, or a URL such as postgresql://USER@HOST:5432/DATABASE, in which a password's special characters are percent-encoded");
  }
}
