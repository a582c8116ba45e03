package cutline.cli.command;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.postgresql.PGProperty;
import org.postgresql.ds.PGSimpleDataSource;

/** A database's address in {@code --store}. It may contain a password, so no error repeats it. */
record PostgresUrl(String withoutParameters, DataSource source) {

  private static final Pattern URL =
      Pattern.compile("(postgresql://[\\w.:,%\\[\\]-]+/[^/?&;=@]+)(?:\\?(.*))?");

  /**
   * A mistyped separator must not make a password part of a value that the server's errors quote.
   */
  private static final Pattern PARAMETER = Pattern.compile("(?i)(\\w+)=(?!.*password=).*");

  /**
   * With these, the driver finds the primary among several hosts, even if one of them is silent.
   */
  private static final String DEFAULTS =
      "?targetServerType=primary&connectTimeout=5&socketTimeout=10&ApplicationName=cutline";

  static PostgresUrl parse(String text) throws CommandException {
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw invalid();
    }
    StringBuilder jdbc = new StringBuilder("jdbc:" + url.group(1) + DEFAULTS);
    for (String each : url.group(2) == null ? new String[0] : url.group(2).split("&", -1)) {
      Matcher parameter = PARAMETER.matcher(each);
      if (!parameter.matches()) {
        throw invalid();
      }
      // The driver would ignore a misspelled currentSchema, and so use another bank's tables.
      if (PGProperty.forName(parameter.group(1)) == null) {
        throw new CommandException(
            ExitCode.USAGE,
            "--store: PostgreSQL's JDBC driver has no parameter '%s'; common ones are user, currentSchema and sslmode"
                .formatted(parameter.group(1)));
      }
      jdbc.append('&').append(each);
    }
    PGSimpleDataSource source = new PGSimpleDataSource();
    try {
      source.setUrl(jdbc.toString());
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw invalid();
    }
    return new PostgresUrl(url.group(1), source);
  }

  private static CommandException invalid() {
    return new CommandException(
        ExitCode.USAGE,
        "--store must be rocksdb, memory, or a URL such as postgresql://HOST:5432/DATABASE?user=NAME");
  }
}
