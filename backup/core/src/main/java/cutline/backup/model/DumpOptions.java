package cutline.backup.model;

import static cutline.backup.model.ConfigurationParser.require;
import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Set;

/**
 * How to take and load one database's dump. {@code docs/backup/databases.md} describes the JSON.
 *
 * @param url how to connect
 * @param exclude what to leave out of a backup or a restore
 * @param accept the refusals that the user overrules
 * @param giveWaySeconds how long a statement may wait for the dump; {@code null} chooses 5
 * @param unchecked the {@link Manifest#id} of the one backup that a restore doesn't compare with
 *     this database, so that the user can load its dump; empty for none
 */
public record DumpOptions(
    @JsonSetter(nulls = Nulls.SET) Database url,
    Exclusions exclude,
    Set<Risk> accept,
    @JsonSetter(nulls = Nulls.SET) Integer giveWaySeconds,
    String unchecked) {

  /** The default of {@link #giveWaySeconds}. */
  public static final int GIVE_WAY_SECONDS = 5;

  /** Requires a URL. */
  public DumpOptions {
    require(url != null, "needs a \"url\" like " + Database.EXAMPLE);
    giveWaySeconds = requireNonNullElse(giveWaySeconds, GIVE_WAY_SECONDS);
    require(
        giveWaySeconds >= GIVE_WAY_SECONDS,
        "needs at least %d in \"giveWaySeconds\"".formatted(GIVE_WAY_SECONDS));
    require(
        unchecked.matches("(\\d{8}T\\d{6}\\.\\d{3}Z)?"),
        "needs a backup's id in \"unchecked\", such as 20270131T020000.123Z");
  }

  /** Something that Cutline refuses unless the user accepts it. */
  public enum Risk {
    /** The target has another locale or encoding. */
    LOCALE("locale"),
    /** The target's default privileges apply to the restored objects. */
    PRIVILEGES("privileges"),
    /** The database seems to store transaction ids, which mean nothing in a restored dump. */
    TRANSACTION_IDS("transactionIds");

    private final String json;

    Risk(String json) {
      this.json = json;
    }

    /** {@return words that tell the user how to accept it} */
    public String advice() {
      return "add \"accept\": [\"%s\"] beside its \"url\"".formatted(json);
    }

    /** Returns the name that the configuration uses. */
    @Override
    public String toString() {
      return json;
    }
  }
}
