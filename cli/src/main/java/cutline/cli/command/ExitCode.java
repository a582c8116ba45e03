package cutline.cli.command;

import cutline.bank.controller.ControllerException;

/** The statuses with which all commands exit, so that scripts can tell failures apart. */
public final class ExitCode {

  public static final int OK = 0;

  /** A result is wrong. For example, a complete snapshot doesn't add up. */
  public static final int INCONSISTENT = 1;

  public static final int USAGE = 2;

  /** A snapshot is incomplete or was aborted. */
  public static final int INCOMPLETE = 3;

  /** A branch can't be reached, a port can't be opened, or results can't be written. */
  public static final int NETWORK = 4;

  /** A file is invalid, or the branches belong to a different bank. */
  public static final int CONFIGURATION = 5;

  public static final int BUG = 70;
  public static final int INTERRUPTED = 130;
  public static final int TERMINATED = 143;

  private ExitCode() {}

  public static int of(ControllerException e) {
    return e.kind() == ControllerException.Kind.UNREACHABLE ? NETWORK : CONFIGURATION;
  }
}
