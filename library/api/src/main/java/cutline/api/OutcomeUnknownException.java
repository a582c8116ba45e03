package cutline.api;

/**
 * Thrown if a node stopped before it could confirm a change. The change has taken effect either
 * completely or not at all. Restart the node and look at its state before you try again. If it was
 * a {@linkplain Node#request request with a key}, which can also time out, just repeat it.
 */
public final class OutcomeUnknownException extends RuntimeException {

  /** Creates an exception, for example in your tests. */
  public OutcomeUnknownException(String reason) {
    super(reason);
  }
}
