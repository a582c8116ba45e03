package cutline.services;

import cutline.services.ControlTopic.Entry;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entry that a database adds to the control topic when it joins. The database's id changes from
 * {@code before} to {@code id}.
 */
record Join(
    long number,
    String service,
    String before,
    String server,
    String id,
    String claim,
    String address) {

  /** Written instead of a claim's number if this is the service's first database. */
  static final String NEW = "new";

  /** Written instead of a claim's number if the administrator has chosen this database. */
  static final String CHOSEN = "chosen";

  static Join of(Entry entry) {
    String[] words = entry.text().split(" ", -1);
    return new Join(entry.number(), words[0], words[1], words[2], words[3], words[4], words[5]);
  }

  /**
   * Returns the entry with which the service's current database joined; {@code null} if none has.
   * An original that a copy has replaced can't join again, because it lacks the id from this entry.
   */
  static @Nullable Join owner(List<Entry> entries) {
    Join owner = null;
    Set<String> choices = new HashSet<>(); // A frozen instance may repeat a choice much later.
    for (Entry entry : entries) {
      if (!entry.kind().equals(ControlTopic.JOIN)) {
        continue;
      }
      Join join = of(entry);
      boolean isRefused =
          entries.stream()
              .anyMatch(objection ->
                  objection.kind().equals(ControlTopic.OBJECTION)
                      && objection.number() < join.number()
                      && objection.text().startsWith(join.service() + " " + join.claim() + " "));
      boolean isNewChoice = join.claim().equals(CHOSEN) && choices.add(join.before());
      boolean isNext =
          owner == null || (join.before().equals(owner.id()) && !join.claim().equals(NEW));
      if (isNewChoice || (isNext && !isRefused)) {
        owner = join;
      }
    }
    return owner;
  }
}
