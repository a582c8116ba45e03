package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.model.BackupException;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.restore.Contents.Entry;
import cutline.backup.text.Words;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Loads a dump's schema in a transaction that continues after errors, and is never committed.
 * Providers change what a role may do, so only the server can say which entries it would reject.
 */
final class TrialLoad {

  private static final int MAX_REASONS = 20;
  private static final int MAX_SKIPPED = 5;
  private static final String OUT_OF_LOCKS = "53200";
  private static final Pattern ENTRY = Pattern.compile("-- TOC entry (\\d{1,9}) .*");
  private static final Pattern MESSAGE =
      Pattern.compile(
          "(?ms)^psql:<stdin>:(?<line>\\d{1,9}): (?<level>[^:\n]+): +(?<state>\\w{5}): (?<text>.*?)\n[^\n]*, \\w+\\.\\w:\\d+$");
  private static final Pattern FOREIGN_OWNER =
      Pattern.compile("must be (?:member of role|able to SET ROLE) \"(.*)\"");

  /** Only an administrator is advised to join a role, and never one that leads to a superuser. */
  private static final String MAY_JOIN =
      """
      me.rolcreaterole
        AND NOT EXISTS (SELECT FROM pg_roles WHERE rolsuper AND pg_has_role(other.oid, oid, 'MEMBER'))
      FROM pg_roles me, pg_roles other WHERE me.rolname = current_user AND other.rolname = %s
      """;

  private record Rejection(String state, String text) {}

  private final Contents contents;

  /** The first error of each entry, by its id. */
  private final Map<Integer, Rejection> rejections = new HashMap<>();

  private TrialLoad(Contents contents) {
    this.contents = contents;
  }

  /** {@code preparation} is SQL that creates the roles and sets the database's properties. */
  static TrialLoad run(
      PgRestore source, Contents all, @Nullable String searchPath, String preparation)
      throws BackupException, IOException, InterruptedException {
    // Never try rows: if a COPY is rejected, psql goes on to read them as SQL.
    Contents contents = all.filter(entry -> !entry.isData());
    ByteArrayOutputStream script = new ByteArrayOutputStream();
    script.write(("BEGIN;\n" + preparation).getBytes(UTF_8));
    source.writeScript(contents, searchPath, script);
    script.write("\nROLLBACK;\n".getBytes(UTF_8));
    String errors =
        source
            .tool()
            .runPsql(
                script::writeTo,
                "--file=-",
                "--set=ON_ERROR_ROLLBACK=on",
                "--set=VERBOSITY=verbose");

    TrialLoad trial = new TrialLoad(contents);
    NavigableMap<Integer, Integer> entries = entriesByLine(script.toString(ISO_8859_1));
    for (Matcher message = MESSAGE.matcher(errors); message.find(); ) {
      String state = message.group("state");
      // In other languages, errors go unnoticed here, and stop the real load.
      boolean isRejection =
          message.group("level").equals("ERROR") || Transaction.IGNORED_GRANT.contains(state);
      var entry = entries.floorEntry(Integer.valueOf(message.group("line")));
      if (entry != null && isRejection) {
        trial.rejections.putIfAbsent(entry.getValue(), new Rejection(state, message.group("text")));
      }
    }
    return trial;
  }

  private static NavigableMap<Integer, Integer> entriesByLine(String script) {
    NavigableMap<Integer, Integer> entries = new TreeMap<>();
    String[] lines = script.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      Matcher header = ENTRY.matcher(lines[i]);
      if (header.matches()) {
        entries.put(i + 1, Integer.valueOf(header.group(1)));
      }
    }
    return entries;
  }

  /**
   * Refuses each reason once, and ignores entries that only failed because an earlier one did.
   *
   * @param isParallel whether the real load commits each entry, and so needs only a few locks
   */
  void report(Session target, boolean isParallel, Findings findings) throws BackupException {
    Map<Rejection, List<Entry>> causes = new LinkedHashMap<>();
    for (Entry entry : contents.entries()) {
      Rejection rejection = rejections.get(entry.id());
      if (rejection != null && entry.needs().stream().noneMatch(rejections::containsKey)) {
        causes.computeIfAbsent(rejection, _ -> new ArrayList<>()).add(entry);
      }
    }
    causes.keySet().removeIf(rejection -> isParallel && rejection.state().equals(OUT_OF_LOCKS));
    for (var cause : causes.entrySet().stream().limit(MAX_REASONS).toList()) {
      Contents rejected = new Contents(cause.getValue());
      findings.refuse(
          "can't load %s (%s): %s"
              .formatted(
                  Words.some(rejected.labels()),
                  cause.getKey().text(),
                  remedy(cause.getKey(), rejected, target)));
    }
    if (causes.size() > MAX_REASONS) {
      findings.refuse(
          "rejects entries for " + Words.count(causes.size() - MAX_REASONS, "more reason"));
    }
  }

  private static String remedy(Rejection rejection, Contents rejected, Session target)
      throws BackupException {
    if (rejection.state().equals(OUT_OF_LOCKS)) {
      return "raise max_locks_per_transaction, or restore to a database that doesn't exist yet";
    }
    if (Remedies.needsSearchPath(rejection.text())) {
      return Remedies.SEARCH_PATH;
    }
    String otherwise =
        rejected.entries().size() > MAX_SKIPPED
            ? Remedies.BY_HAND
            : "do without it: %s. Or %s"
                .formatted(Findings.add("skip", rejected.labels()), Remedies.BY_HAND);
    Matcher owner = FOREIGN_OWNER.matcher(rejection.text());
    if (owner.matches()) {
      return target.is(MAY_JOIN.formatted(Sql.literal(owner.group(1))))
          ? "run GRANT %s TO %s".formatted(Sql.identifier(owner.group(1)), target.quotedRole())
          : "restore as that role, list a provider's schemas in \"exclude\", or " + otherwise;
    }
    return rejected.entries().getFirst().is("EXTENSION")
        ? "have an administrator install the extension and create it in the database, or "
            + otherwise
        : "correct that, or " + otherwise;
  }
}
