package cutline.runtime.journal;

import cutline.runtime.ReservedMaps;
import cutline.runtime.keyed.KeyedState;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;

/**
 * Moves what version 0.2.0 kept in the keyed state into the journal.
 *
 * <p>The old snapshots stay as they are. They know nothing of the journal, and a restore of one
 * brings its replies and its forgotten requests back into the keyed state. So this runs after each
 * restore, too. The same goes for the <i>notes</i> of requests, which 0.2.0 stored among a cut's
 * old values: the restore turns those since its snapshot into entries.
 */
final class Migration {

  /** The map of the notes. Each key is that of the open request, with the name of its map. */
  private static final String NOTES = ReservedMaps.FORGOTTEN + "?";

  /** Stands for the forgotten requests that had no room in the heap. */
  private static final String UNLISTED = ReservedMaps.FORGOTTEN + " ...";

  private static final int BATCH = 4_096;

  private Migration() {}

  /** Returns whether 0.2.0 couldn't list all forgotten requests, and forgets that. */
  static boolean takeUnlisted(KeyedState keyed) {
    boolean isUnlisted = keyed.contains(UNLISTED);
    keyed.set(UNLISTED, null);
    return isUnlisted;
  }

  /**
   * Each entry leaves the keyed state in the commit that adds it to the journal.
   *
   * @param isOpen says whether the state has a request with this service and id
   */
  static void run(KeyedState keyed, Import target, BiPredicate<String, String> isOpen) {
    for (String map : keyed.names()) {
      while ((map.equals(NOTES) || ReservedMaps.JOURNAL.contains(map)) && keyed.size(map) > 0) {
        for (String key : keyed.keys(map, BATCH)) {
          byte[] value = Objects.requireNonNull(keyed.get(map + " " + key));
          keyed.set(map + " " + key, null);
          if (map.equals(NOTES)) {
            List<String> request = List.of(key.substring(ReservedMaps.SERVICE.length()).split(" "));
            if (!isOpen.test(request.getFirst(), request.getLast())) {
              target.add(ReservedMaps.FORGOTTEN + " " + String.join(" ", request), value);
            }
          } else {
            target.add(map + " " + key, value);
          }
        }
        target.flush();
      }
    }
  }
}
