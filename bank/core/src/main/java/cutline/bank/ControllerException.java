package cutline.bank;

import org.jspecify.annotations.Nullable;

public final class ControllerException extends Exception {

  private static final long serialVersionUID = 1L;

  public enum Kind {
    UNREACHABLE,
    /** The branches belong to a different bank, or have lost their state. */
    OTHER_BANK
  }

  private final Kind kind;
  private final @Nullable String absent;

  public ControllerException(Kind kind, String message) {
    this(kind, message, null);
  }

  ControllerException(Kind kind, String message, @Nullable String absent) {
    super(message);
    this.absent = absent;
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns a branch at whose address nothing listens, or {@code null} if there is none. */
  public @Nullable String absent() {
    return absent;
  }
}
