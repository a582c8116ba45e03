package cutline.backup.postgres;

import cutline.backup.model.BackupException;

/** How a database stores and compares text. */
public record TextRules(String encoding, String locale) {

  /** The columns for ICU and the built-in provider differ between versions. */
  private static final String QUERY =
      """
      SELECT getdatabaseencoding() AS encoding, concat_ws(' ',
        'LC_COLLATE ' || quote_literal(datcollate),
        'LC_CTYPE ' || quote_literal(datctype),
        CASE j->>'datlocprovider'
          WHEN 'i' THEN 'LOCALE_PROVIDER icu ICU_LOCALE '
          WHEN 'b' THEN 'LOCALE_PROVIDER builtin BUILTIN_LOCALE '
        END || quote_literal(coalesce(j->>'datlocale', j->>'daticulocale')),
        'ICU_RULES ' || quote_literal(j->>'daticurules')) AS locale
      FROM pg_database d, to_jsonb(d) j WHERE datname = current_database()
      """;

  public static TextRules read(Session session) throws BackupException {
    Row row = session.row(QUERY);
    return new TextRules(row.text("encoding"), row.text("locale"));
  }

  public boolean hasLocale(String other) {
    return normalized(locale).equals(normalized(other));
  }

  /** Systems spell the same locale in different ways, such as en_US.UTF-8 and en_US.utf8. */
  private static String normalized(String locale) {
    return locale.replaceAll("(?i)\\.utf-?8", ".utf8").replace("'POSIX'", "'C'");
  }
}
