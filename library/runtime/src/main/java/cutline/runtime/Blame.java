package cutline.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is at fault if the process crashes or hangs now: one {@link Trigger}, or one of several
 * {@link Suspects}. The failing process commits a <i>poison record</i> for each, so that the next
 * one doesn't repeat the failure.
 */
public sealed interface Blame permits Trigger, Blame.Suspects {

  /** Returns the store's keys for the poison records. */
  List<String> poisonKeys();

  /**
   * The triggers that have run in the current step, whose commit is still to come. The list is
   * immutable, so the watchdog's thread may read it.
   */
  record Suspects(Trigger last, @Nullable Suspects earlier) implements Blame {
    @Override
    public List<String> poisonKeys() {
      List<String> keys = new ArrayList<>();
      for (Suspects each = this; each != null; each = each.earlier()) {
        keys.add(each.last().poisonKey());
      }
      return keys;
    }
  }
}
