package cutline.bank;

public final class ControllerException extends Exception {

  private static final long serialVersionUID = 1L;

  public enum Kind {
    UNREACHABLE,
    /** The branches belong to a different bank, or have lost their state. */
    OTHER_BANK
  }

  private final Kind kind;

  public ControllerException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }
}
