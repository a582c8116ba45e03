package cutline.runtime.encoding;

/** Thrown if bytes from another program are invalid. */
public final class MalformedException extends Exception {

  /**
   * Creates an exception whose message says what is wrong, in a few words. Line breaks in the
   * message are replaced with spaces.
   */
  public MalformedException(String what) {
    super(Untrusted.line(what));
  }

  /** Like {@link #MalformedException(String)}, with the decoder's own exception. */
  public MalformedException(String what, Throwable cause) {
    super(Untrusted.line(what), cause);
  }
}
