package cutline.services;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the statements in a string of SQL, by PostgreSQL's rules for quotes and comments. */
final class SqlText {

  /** Enough for {@code ROLLBACK TRANSACTION TO}. */
  private static final int MAX_WORDS = 3;

  /** The parameter is the prefix of strings in which a backslash escapes the next character. */
  private static final String TOKEN =
      """
      (?sx) %s' (?: [^'\\\\]++ | \\\\. | '' )*+ ' | '[^']*+' | --[^\\n\\r]*+ | /\\* | ;
      | (\\$ (?!\\d) [\\w\\P{ASCII}]*+ \\$) .*? \\1
      | (?<word> "[^"]*+" | [\\w\\P{ASCII}] [\\w$.\\P{ASCII}]*+ )
      """;

  private static final Pattern STANDARD = Pattern.compile(TOKEN.formatted("[eE]"));
  private static final Pattern ESCAPING = Pattern.compile(TOKEN.formatted("[eE]?"));

  private static final Pattern COMMENT_MARK = Pattern.compile("/\\*|\\*/");

  private SqlText() {}

  /**
   * Returns the first words of each statement, separated by single spaces. Whether {@code \'} ends
   * a string can depend on {@code standard_conforming_strings}. To avoid mistaking text for a
   * statement, this method returns only statements whose first word begins one in both readings.
   */
  static List<String> beginnings(String sql) {
    List<String> standard = beginnings(sql, STANDARD);
    if (sql.contains("\\'")) {
      List<String> others = beginnings(sql, ESCAPING).stream().map(SqlText::firstWord).toList();
      standard.removeIf(each -> !others.contains(firstWord(each)));
    }
    return standard;
  }

  private static String firstWord(String words) {
    return words.split(" ", 2)[0];
  }

  private static List<String> beginnings(String sql, Pattern tokens) {
    boolean isSingle = sql.indexOf(';') < 0;
    List<String> found = new ArrayList<>();
    List<String> words = new ArrayList<>();
    String previous = "";
    boolean isInBody = false; // In a function's BEGIN ATOMIC ... END, semicolons end nothing.
    Matcher token = tokens.matcher(sql);
    for (int at = 0; !(isSingle && words.size() == MAX_WORDS) && token.find(at); ) {
      at = sql.startsWith("/*", token.start()) ? commentEnd(sql, token.end()) : token.end();
      String word = token.group("word");
      if (word != null) {
        if (words.size() < MAX_WORDS) {
          words.add(word);
        }
        boolean isCreate = words.getFirst().equalsIgnoreCase("CREATE");
        isInBody =
            isInBody
                ? !(previous.equals(";") && word.equalsIgnoreCase("END"))
                : isCreate && previous.equalsIgnoreCase("BEGIN") && word.equalsIgnoreCase("ATOMIC");
        previous = word;
      } else if (sql.charAt(token.start()) == ';') {
        previous = ";";
        if (!isInBody) {
          found.add(String.join(" ", words));
          words.clear();
        }
      }
    }
    found.add(String.join(" ", words));
    return found;
  }

  /** Comments can be nested. */
  private static int commentEnd(String sql, int from) {
    Matcher mark = COMMENT_MARK.matcher(sql).region(from, sql.length());
    for (int depth = 1; mark.find(); ) {
      depth += mark.group().equals("/*") ? 1 : -1;
      if (depth == 0) {
        return mark.end();
      }
    }
    return sql.length();
  }
}
