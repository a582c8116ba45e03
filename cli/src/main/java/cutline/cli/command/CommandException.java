package cutline.cli.command;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a command can't continue for a reason that isn't a bug. The message says what is wrong,
 * in one line.
 */
public final class CommandException extends Exception {

  private static final long serialVersionUID = 1L;

  private final int exitCode;
  private final @Nullable String hint;

  public CommandException(int exitCode, String message) {
    this(exitCode, message, null);
  }

  /** {@code hint} says what to do, and is printed on a line of its own. */
  public CommandException(int exitCode, String message, @Nullable String hint) {
    super(message);
    this.hint = hint;
    this.exitCode = exitCode;
  }

  public @Nullable String hint() {
    return hint;
  }

  public int exitCode() {
    return exitCode;
  }
}
