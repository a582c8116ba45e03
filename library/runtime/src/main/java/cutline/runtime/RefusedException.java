package cutline.runtime;

/**
 * Thrown if a request can't be carried out now, for example because a channel is full or a process
 * is offline. Nothing has changed, so it's safe to try again.
 */
public final class RefusedException extends RuntimeException {

  /** Creates an exception whose message says why the request was refused. */
  public RefusedException(String reason) {
    // Omits the stack trace, because creating one is slow and channels may often be full.
    super(reason, null, false, false);
  }
}
