package cutline.cli.client;

import cutline.operations.member.AsyncLog;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A client's input and output when a script runs it. Results go to standard output, and all other
 * messages go to standard error.
 */
final class ScriptIo implements ClientIo {

  private final BufferedReader in =
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
  private final AsyncLog log = AsyncLog.onStandardError();

  @Override
  public boolean isInteractive() {
    return false;
  }

  /**
   * Returns {@code null} if the input has ended. Also returns {@code null} if standard output is
   * closed, because nobody would see the results of further commands.
   */
  @Override
  public @Nullable String readLine() {
    try {
      return System.out.checkError() ? null : in.readLine();
    } catch (IOException e) {
      return null;
    }
  }

  @Override
  public void result(String lines) {
    System.out.println(lines);
  }

  @Override
  public void log(String line) {
    log.line(line);
  }

  @Override
  public void close() {
    log.close();
  }
}
