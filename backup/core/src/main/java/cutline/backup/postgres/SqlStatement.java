package cutline.backup.postgres;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A statement about a role or a database that one of PostgreSQL's programs wrote.
 *
 * <p>Those programs can't choose among roles, or rename a database, so we do. We only ever compare,
 * drop or replace whole tokens. A quoted name or string is one token, so its content can't become
 * SQL.
 */
public record SqlStatement(List<String> tokens) {

  /**
   * The programs double every quote, even in E'' strings, and use no dollar quotes in these
   * statements. The quantifiers are possessive, so that long strings need no stack.
   */
  private static final Pattern TOKEN =
      Pattern.compile(
          """
          (?<ignored> (?:--|\\\\) [^\\n]*+ )  # A comment, or a command for psql.
          | E?(?:'[^']*+')++
          | (?:"[^"]*+")++
          | -?[\\w$]++
          | \\S
          """,
          Pattern.COMMENTS);

  public static List<SqlStatement> parseAll(String script) {
    List<SqlStatement> statements = new ArrayList<>();
    List<String> tokens = new ArrayList<>();
    for (Matcher token = TOKEN.matcher(script); token.find(); ) {
      if (token.group().equals(";")) {
        statements.add(new SqlStatement(List.copyOf(tokens)));
        tokens.clear();
      } else if (token.group("ignored") == null) {
        tokens.add(token.group());
      }
    }
    return statements;
  }

  public static SqlStatement parse(String statement) {
    return parseAll(statement + "\n;").getFirst();
  }

  public boolean startsWith(String... keywords) {
    return Collections.indexOfSubList(tokens, List.of(keywords)) == 0;
  }

  /**
   * The programs write keywords in uppercase, and quote every name that has an uppercase letter.
   */
  public boolean has(String keyword) {
    return tokens.contains(keyword);
  }

  /** Returns the name that follows a keyword, without quotes. */
  public String nameAfter(String keyword) {
    String name = tokens.get(indexOf(keyword) + 1);
    return name.startsWith("\"")
        ? name.substring(1, name.length() - 1).replace("\"\"", "\"")
        : name;
  }

  /** Returns whether this makes a role a member of one of these. */
  public boolean grantsOneOf(Set<String> roles) {
    return startsWith("GRANT") && !has("ON") && roles.contains(nameAfter("GRANT"));
  }

  public SqlStatement withNameAfter(String keyword, String name) {
    return with(indexOf(keyword) + 1, Sql.identifier(name));
  }

  public SqlStatement withVerb(String verb) {
    return with(0, verb);
  }

  /** Drops a keyword, if it is there, and everything after it. */
  public SqlStatement before(String keyword) {
    return has(keyword) ? new SqlStatement(tokens.subList(0, indexOf(keyword))) : this;
  }

  /**
   * Replaces a setting's value, which may be a secret, with dots. Those are invalid SQL, so that
   * nobody sets them by accident.
   */
  public String withoutValue() {
    return isSetting() ? before("TO") + " TO ..." : toString();
  }

  /** Returns words that continue "database x ...", and don't show a setting's value. */
  public String rejection(String reason) {
    List<String> values =
        isSetting() ? tokens.subList(indexOf("TO") + 1, tokens.size()) : List.of();
    for (String value : values) {
      String text = value.replaceAll("^E?'|'$", "").replaceAll("(['\\\\])\\1", "$1");
      reason = reason.replace('"' + text + '"', "...");
    }
    return "rejects %s (%s)".formatted(withoutValue(), reason);
  }

  private boolean isSetting() {
    return startsWith("ALTER") && has("SET") && has("TO");
  }

  /** Drops a sequence of tokens, which must be there. */
  public SqlStatement without(String... sequence) {
    List<String> rest = new ArrayList<>(tokens);
    int start = Collections.indexOfSubList(tokens, List.of(sequence));
    rest.subList(start, start + sequence.length).clear();
    return new SqlStatement(rest);
  }

  private SqlStatement with(int index, String token) {
    List<String> changed = new ArrayList<>(tokens);
    changed.set(index, token);
    return new SqlStatement(changed);
  }

  private int indexOf(String keyword) {
    if (!has(keyword)) {
      throw new IllegalArgumentException("no %s in %s".formatted(keyword, this));
    }
    return tokens.indexOf(keyword);
  }

  @Override
  public String toString() {
    StringBuilder sql = new StringBuilder();
    for (String token : tokens) {
      sql.append(sql.isEmpty() || token.equals(",") ? "" : " ").append(token);
    }
    return sql.toString();
  }
}
