package cutline.api;

/**
 * Thrown if the key of a {@linkplain Node#request request} already belongs to another message. The
 * first request stands, and this one has changed nothing.
 *
 * <p>Don't send it again with a new key. It may be the same order, for example with a card that was
 * encrypted anew, and the client would then pay twice. {@link Node#awaitReply} returns the first
 * request's outcome.
 */
public final class KeyReusedException extends RuntimeException {

  /** Creates an exception, for example in your tests. */
  public KeyReusedException(String message) {
    super(message);
  }
}
