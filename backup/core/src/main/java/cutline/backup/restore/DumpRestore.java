package cutline.backup.restore;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Sql;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Turns a dump into SQL with {@code pg_restore}, and runs it with {@code psql}. */
public record DumpRestore(PostgresTool tool, String database, Path dump) {

  /** The database to connect to when creating other databases. Every new server has it. */
  static final String MAINTENANCE = "postgres";

  private static final int BLOCK_SIZE = 8192;

  private static final Pattern ABOUT_DATABASE =
      Pattern.compile("\\d+; \\d+ \\d+ (DATABASE|DATABASE PROPERTIES|ACL - DATABASE) .*");

  private static final Pattern CREATE_DATABASE =
      Pattern.compile("^CREATE DATABASE (.*) WITH TEMPLATE.*$", Pattern.MULTILINE);

  /**
   * Every dump contains this statement, which must not be executed. With an empty search path,
   * functions that name tables without a schema would fail.
   */
  private static final String EMPTY_SEARCH_PATH =
      "SELECT pg_catalog.set_config('search_path', '', false);\n";

  /**
   * Restores the database's owner, settings and privileges, but not its content. Creates the
   * database first if {@code isMissing} is true.
   */
  public void database(boolean isMissing)
      throws BackupException, IOException, InterruptedException {
    Path entries = Files.createTempFile("cutline", ".list");
    try {
      Files.write(
          entries,
          tool.run("pg_restore", "--create", "--list", dump.toString())
              .lines()
              .filter(ABOUT_DATABASE.asMatchPredicate())
              .toList());
      String sql =
          tool.run("pg_restore", "--create", "--use-list=" + entries, "--file=-", dump.toString())
              .lines()
              .filter(line -> !line.matches("\\\\(connect|encoding|restrict|unrestrict) .*"))
              .collect(Collectors.joining("\n"));
      Matcher create = CREATE_DATABASE.matcher(sql);
      if (!create.find()) {
        throw new IOException(dump + " contains no CREATE DATABASE command");
      }
      String renamed =
          Pattern.compile(
                  "^((?:CREATE|ALTER|GRANT|REVOKE) [^'\n]*\\bDATABASE )%s(?=[ ;])"
                      .formatted(Pattern.quote(create.group(1))),
                  Pattern.MULTILINE)
              .matcher(isMissing ? sql : create.replaceFirst(""))
              .replaceAll("$1" + Matcher.quoteReplacement(Sql.identifier(database)));
      run(MAINTENANCE, out -> out.write(renamed.getBytes(StandardCharsets.UTF_8)));
    } finally {
      Files.delete(entries);
    }
  }

  /** Restores the content in one transaction, whose last statement is {@code last}. */
  public void content(String last) throws BackupException, IOException, InterruptedException {
    // The database's settings, which are already restored, may choose a role with fewer privileges.
    String role = currentRole(MAINTENANCE);
    if (!role.equals(currentRole(database))) {
      tool.useRole(role);
    }
    Process source = tool.start("pg_restore", "--single-transaction", "--file=-", dump.toString());
    try {
      run(
          database,
          out -> {
            // If the database turns this off, a NULL in an array would become the text 'NULL'.
            out.write("SET array_nulls = on;\n".getBytes(StandardCharsets.UTF_8));
            InputStream in = new BufferedInputStream(source.getInputStream());
            for (String line = line(in); !line.equals(EMPTY_SEARCH_PATH); line = line(in)) {
              out.write(line.getBytes(StandardCharsets.UTF_8));
            }
            String tail = copyAllButTheTail(in, out);
            String error = PostgresTool.text(source.getErrorStream());
            int commit = tail.lastIndexOf("\nCOMMIT;\n");
            if (source.waitFor() != 0 || commit < 0) {
              throw new IOException(
                  "pg_restore failed: " + error); // Without a COMMIT, psql restores nothing.
            }
            out.write(
                (tail.substring(0, commit + 1) + last + tail.substring(commit))
                    .getBytes(StandardCharsets.ISO_8859_1));
          });
    } finally {
      source.destroy();
    }
  }

  /** Returns the last one or two blocks, with one character for each byte. */
  private static String copyAllButTheTail(InputStream in, OutputStream out) throws IOException {
    byte[] previous = in.readNBytes(BLOCK_SIZE);
    byte[] next = in.readNBytes(BLOCK_SIZE);
    while (next.length == BLOCK_SIZE) {
      out.write(previous);
      previous = next;
      next = in.readNBytes(BLOCK_SIZE);
    }
    return new String(previous, StandardCharsets.ISO_8859_1)
        + new String(next, StandardCharsets.ISO_8859_1);
  }

  void analyze() throws BackupException, InterruptedException {
    tool.run(
        "psql",
        "-X",
        "--command=SET statement_timeout = 0",
        "--command=ANALYZE",
        connectTo(database));
  }

  private String currentRole(String where)
      throws BackupException, IOException, InterruptedException {
    return tool.run("psql", "-XAt", "--command=SELECT current_user", connectTo(where));
  }

  private static String connectTo(String where) {
    return "--dbname=%s dbname='%s'"
        .formatted(PostgresTool.TIMEOUTS, where.replaceAll("[\\\\']", "\\\\$0"));
  }

  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    int next = 0;
    while (next != '\n') {
      next = in.read();
      if (next < 0) {
        throw new IOException("pg_restore wrote no SQL");
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }

  private interface Script {
    void writeTo(OutputStream out) throws IOException, InterruptedException;
  }

  private void run(String where, Script script)
      throws BackupException, IOException, InterruptedException {
    Process psql =
        tool.start(
            "psql",
            "--no-psqlrc",
            "--quiet",
            "--output=/dev/null",
            "--set=ON_ERROR_STOP=1",
            connectTo(where));
    CompletableFuture<String> errors = PostgresTool.read(psql.getErrorStream());
    String failure = "";
    try (OutputStream out = psql.getOutputStream()) {
      script.writeTo(out);
    } catch (IOException e) {
      // Either pg_restore has failed, or psql has exited and its error output says why.
      failure = "" + e.getMessage();
    }
    if (psql.waitFor() == 0 && failure.isEmpty()) {
      return;
    }
    String output = errors.join();
    String why =
        output
            .lines()
            .filter(line -> line.matches(".*(ERROR|FATAL|HINT): .*"))
            .map(line -> line.replaceFirst(".*(ERROR|FATAL|HINT): +", ""))
            .collect(Collectors.joining(". "));
    if (why.isEmpty() && failure.isEmpty()) {
      failure = output; // The server may use another language.
    }
    throw tool.failed(
        (why.isEmpty() ? failure : why)
            + (why.matches("(?i).*(permission denied|must be).*")
                ? ". Restore as a superuser"
                : ""));
  }
}
