package cutline.runtime;

import java.util.List;

/**
 * A message, a timer or a {@link ClientRequest} that makes the engine call the application.
 *
 * <p>Each outlives a process. If a handler crashes or hangs the process, the next process would run
 * it again, and fail in the same way. We call such a message or timer <i>poison</i>. The failing
 * process commits a <i>poison record</i> for it, and later processes block it until a user steps
 * in.
 */
public non-sealed interface Trigger extends Blame {

  /**
   * Returns the store's key for this trigger's poison record. It stays the same across restarts.
   */
  String poisonKey();

  @Override
  default List<String> poisonKeys() {
    return List.of(poisonKey());
  }

  /**
   * Describes this trigger for the log. The application may be hung, so this calls none of its
   * code. It never includes a message's content.
   */
  String description();
}
