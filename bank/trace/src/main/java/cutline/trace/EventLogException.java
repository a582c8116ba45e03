package cutline.trace;

/** Thrown if a log can't be read or is invalid. The message is meant for the user. */
public final class EventLogException extends Exception {

  private static final long serialVersionUID = 1L;

  EventLogException(String message) {
    super(message);
  }

  EventLogException(String message, Throwable cause) {
    super(message, cause);
  }
}
