package cutline.runtime;

/** Ends the wait for a reply, because a restore may have forgotten the request. */
public final class RestoredException extends RuntimeException {

  /** Creates the exception for the request with this key. */
  public RestoredException(String key) {
    super(
        "the system was restored before the request '%s' got its reply: repeat it".formatted(key),
        null,
        false,
        false);
  }
}
