package cutline.runtime.journal;

import cutline.runtime.ReservedMaps;
import cutline.runtime.keyed.KeyedState;
import java.util.Objects;

/**
 * Moves what version 0.2.0 kept in the keyed state into the journal.
 *
 * <p>The old snapshots stay as they are. They know nothing of the journal, and a restore of one
 * brings its replies and its forgotten requests back into the keyed state. So this runs after each
 * restore, too. Version 0.2.0 also stored a <i>note</i> of each request among the newest cut's old
 * values. A restore comes across those since its snapshot, and they may not fit into the heap, so
 * they go straight into the journal.
 */
final class Migration implements KeyedState.Diversion {

  /** The map of the notes. Each key is that of the open request, with the name of its map. */
  private static final String NOTES = ReservedMaps.FORGOTTEN + "?";

  private static final String NOTE = NOTES + " " + ReservedMaps.SERVICE;

  /** Stands for the forgotten requests that had no room in the heap. */
  private static final String UNLISTED = ReservedMaps.FORGOTTEN + " ...";

  private static final int BATCH = 4_096;

  private final Import target;

  Migration(Import target) {
    this.target = target;
  }

  @Override
  public boolean take(String key, byte[] value) {
    if (key.startsWith(NOTE)) {
      target.add(ReservedMaps.FORGOTTEN + " " + key.substring(NOTE.length()), value);
    }
    return key.startsWith(NOTE);
  }

  @Override
  public void finish() {
    target.flush();
  }

  /**
   * Moves the entries. Each leaves the keyed state in the commit that adds it to the journal.
   * Returns whether 0.2.0 couldn't list all forgotten requests.
   */
  boolean run(KeyedState keyed) {
    boolean isIncomplete = keyed.contains(UNLISTED);
    for (String map : keyed.names()) {
      while ((map.equals(NOTES) || ReservedMaps.JOURNAL.contains(map)) && keyed.size(map) > 0) {
        for (String key : keyed.keys(map, BATCH)) {
          String entry = map + " " + key;
          byte[] value = Objects.requireNonNull(keyed.get(entry));
          keyed.set(entry, null);
          if (!entry.equals(UNLISTED) && !take(entry, value)) {
            target.add(entry, value);
          }
        }
        target.flush();
      }
    }
    return isIncomplete;
  }
}
