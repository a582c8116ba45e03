package cutline.bank.controller;

import org.jspecify.annotations.Nullable;

/** Thrown if branches can't be reached, or can't form the bank that was asked for. */
public final class ControllerException extends Exception {

  private static final long serialVersionUID = 1L;

  public enum Kind {
    /** A branch didn't answer in time. */
    UNREACHABLE,
    /** A branch has no state, although the others are running. */
    LOST_STATE,
    /** A branch belongs to a bank with another total or other branches. */
    OTHER_SETTINGS,
    /** Any other refusal or contradiction, such as a branch with an unexpected name. */
    CONFLICT
  }

  private final Kind kind;
  private final @Nullable String detail;

  public ControllerException(Kind kind, String message) {
    this(kind, message, null);
  }

  ControllerException(Kind kind, String message, @Nullable String detail) {
    super(message);
    this.detail = detail;
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /**
   * Returns what a hint needs; {@code null} if it is unknown. For {@code UNREACHABLE}, that is a
   * branch at whose address nothing listens. For {@code OTHER_SETTINGS}, it is how to delete the
   * branches' state.
   */
  public @Nullable String detail() {
    return detail;
  }
}
