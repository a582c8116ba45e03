package cutline.cli.terminal;

import java.io.IOException;
import org.jline.terminal.spi.SystemStream;
import org.jline.terminal.spi.TerminalProvider;

/** Finds out, for each standard stream, whether it is a terminal or has been redirected. */
public final class Terminals {

  private Terminals() {}

  public static boolean isInput() {
    return is(SystemStream.Input);
  }

  public static boolean isOutput() {
    return is(SystemStream.Output);
  }

  public static boolean isError() {
    return is(SystemStream.Error);
  }

  private static boolean is(SystemStream stream) {
    try {
      return TerminalProvider.load("ffm").isSystemStream(stream);
    } catch (IOException | RuntimeException | LinkageError e) {
      return false; // If in doubt, print plain text, which works everywhere.
    }
  }
}
