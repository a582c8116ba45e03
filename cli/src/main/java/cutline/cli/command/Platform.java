package cutline.cli.command;

/** The operating system that Cutline is running on. */
public final class Platform {

  public static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

  private Platform() {}

  /** Fails on Windows. Call this first in commands that need signals or a Unix shell. */
  public static void requireUnix() throws CommandException {
    if (IS_WINDOWS) {
      throw new CommandException(
          ExitCode.CONFIGURATION, "this command needs Linux or macOS; on Windows, run it in WSL");
    }
  }
}
