package cutline.trace;

public final class EventLogException extends Exception {

  private static final long serialVersionUID = 1L;

  EventLogException(String message) {
    super(message);
  }

  EventLogException(String message, Throwable cause) {
    super(message, cause);
  }
}
