package cutline.backup.model;

import static cutline.backup.model.ConfigurationParser.require;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How to take and load one database's dump. {@code docs/backup/databases.md} describes the JSON.
 *
 * @param url how to connect
 * @param exclude what to leave out of a backup or a restore
 * @param jobs how many tables to dump or load at once; {@code null} to choose by size
 * @param skip the entries of the dump that a restore leaves out, as {@code pg_restore --list} names
 *     them
 * @param accepted the ways in which the restored database may differ from the saved one
 * @param searchPath the search path while the dump is loaded; {@code null} for the safe, empty one
 * @param isLoadedByHand whether the user loads the dump
 */
public record DumpOptions(
    @JsonSetter(nulls = Nulls.SET) Database url,
    Exclusions exclude,
    @JsonSetter(nulls = Nulls.SET) @Nullable Integer jobs,
    List<String> skip,
    @JsonProperty("accept") Set<Difference> accepted,
    @JsonSetter(nulls = Nulls.SET) @Nullable String searchPath,
    @JsonProperty("loadedByHand") boolean isLoadedByHand) {

  private static final int MAX_JOBS = 64;
  private static final int MAX_DEFAULT_JOBS = 4;

  /** Below this size, more connections aren't worth it. */
  private static final long MIN_PARALLEL_BYTES = 16 << 20;

  /** Requires a URL, and a sensible number of jobs. */
  public DumpOptions {
    require(url != null, "needs a \"url\" like " + Database.EXAMPLE);
    require(jobs == null || (jobs > 0 && jobs <= MAX_JOBS), "needs \"jobs\" from 1 to " + MAX_JOBS);
  }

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
}
