package cutline.runtime;

/**
 * A message or a timer. Unlike a request, it outlasts a process, so if it stops one, it would stop
 * the successor, too. To prevent that, the process leaves a <i>note</i> about it in its store.
 */
public interface Trigger {

  /** Returns the key of the note, which is the same in every process of a node. */
  String poisonKey();

  /** Names this for the log. It calls none of the application's code, and shows no content. */
  String description();
}
