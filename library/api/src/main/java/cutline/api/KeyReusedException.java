package cutline.api;

/**
 * Thrown if the key of a {@linkplain Node#request request} already belongs to another message. The
 * first request stands, and this one has changed nothing. Repeating it won't help: use a new key.
 */
public final class KeyReusedException extends RuntimeException {

  /** Creates an exception, for example in your tests. */
  public KeyReusedException(String message) {
    super(message);
  }
}
