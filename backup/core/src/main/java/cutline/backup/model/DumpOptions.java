package cutline.backup.model;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * How to take and load one database's dump. {@code docs/backup/databases.md} describes the JSON.
 *
 * @param exclude what to leave out of a backup or a restore
 * @param jobs how many tables to dump or load at once; {@code null} to choose by size
 * @param skip the entries of the dump that a restore leaves out, as {@code pg_restore --list} names
 *     them
 * @param accepted the ways in which the restored database may differ from the saved one
 * @param searchPath the search path while the dump is loaded; {@code null} for the safe, empty one
 * @param isLoadedByHand whether the user loads the dump
 */
public record DumpOptions(
    Exclusions exclude,
    @Nullable Integer jobs,
    List<String> skip,
    Set<Difference> accepted,
    @Nullable String searchPath,
    boolean isLoadedByHand) {

  private static final int MAX_JOBS = 64;
  private static final int MAX_DEFAULT_JOBS = 4;

  /** Below this size, more connections aren't worth it. */
  private static final long MIN_PARALLEL_BYTES = 16 << 20;

  /** A difference that a restore refuses unless the user accepts it. */
  public enum Difference {
    /** The target has another encoding. */
    ENCODING,
    /** The target sorts text or folds its case by other rules. */
    LOCALE,
    /** The database's own owner, privileges, settings or comment can't be restored. */
    PROPERTIES,
    /** The target's default privileges apply to the restored objects. */
    PRIVILEGES,
    /** A missing role can't be created as it was. */
    ROLES;

    /** Returns the name that the configuration uses. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * {@return how many tables to dump or load at once}
   *
   * @param bytes the size of the database or its dump
   */
  public int jobsFor(long bytes) {
    if (jobs != null) {
      return jobs;
    }
    return bytes < MIN_PARALLEL_BYTES
        ? 1
        : Math.min(MAX_DEFAULT_JOBS, Runtime.getRuntime().availableProcessors());
  }

  static DumpOptions parse(JsonNode database) throws BackupException {
    JsonNode jobs = database.path("jobs");
    Configuration.require(
        jobs.isMissingNode() || (jobs.isInt() && jobs.asInt() > 0 && jobs.asInt() <= MAX_JOBS),
        "\"jobs\" must be a whole number from 1 to " + MAX_JOBS);
    JsonNode path = database.path("searchPath");
    Configuration.require(
        path.isMissingNode() || path.isString(),
        "\"searchPath\" must be a string, such as \"public\"");
    JsonNode excluded =
        Configuration.object(
            database.path("exclude"),
            "a database's \"exclude\"",
            "schemas",
            "tables",
            "credentials");
    return new DumpOptions(
        new Exclusions(
            patterns(excluded, "schemas"),
            patterns(excluded, "tables"),
            flag(excluded, "credentials")),
        jobs.isMissingNode() ? null : jobs.asInt(),
        strings(database, "skip"),
        differences(strings(database, "accept")),
        path.isMissingNode() ? null : path.asString(),
        flag(database, "loadedByHand"));
  }

  private static Set<Difference> differences(List<String> names) throws BackupException {
    Set<Difference> differences = EnumSet.allOf(Difference.class);
    List<String> known = differences.stream().map(Difference::toString).toList();
    Configuration.require(
        known.containsAll(names), "\"accept\" may only list " + String.join(", ", known));
    differences.removeIf(each -> !names.contains(each.toString()));
    return Collections.unmodifiableSet(differences);
  }

  private static List<String> patterns(JsonNode parent, String key) throws BackupException {
    return Configuration.names(parent, key).patterns().stream().map(Pattern::pattern).toList();
  }

  private static List<String> strings(JsonNode parent, String key) throws BackupException {
    JsonNode list = parent.path(key);
    Configuration.require(
        list.isMissingNode() || (list.isArray() && list.valueStream().allMatch(JsonNode::isString)),
        "\"%s\" must be a list of strings".formatted(key));
    return list.valueStream().map(JsonNode::asString).toList();
  }

  private static boolean flag(JsonNode parent, String key) throws BackupException {
    JsonNode flag = parent.path(key);
    Configuration.require(
        flag.isMissingNode() || flag.isBoolean(), "\"%s\" must be true or false".formatted(key));
    return flag.asBoolean(false);
  }
}
