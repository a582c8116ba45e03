package cutline.operations;

/** Thrown if a process or a transport can't be started. The message is one line for the user. */
public final class UnavailableException extends Exception {
  public UnavailableException(String message) {
    super(message);
  }

  UnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
