package cutline.cli.client;

import cutline.cli.terminal.Prompt;
import cutline.cli.terminal.Terminals;
import cutline.cli.text.Formats;
import cutline.operations.member.AsyncLog;
import org.jspecify.annotations.Nullable;

/**
 * A client's input and output for a person at a terminal, with the log printed above the prompt.
 */
final class TerminalIo implements ClientIo {

  private final Prompt prompt;
  private final AsyncLog log;

  TerminalIo(Prompt prompt) {
    this.prompt = prompt;
    // If standard error is redirected, as in `./client 1 2>log`, the log must not go to the
    // terminal.
    this.log = Terminals.isError() ? new AsyncLog(this::printWrapped) : AsyncLog.onStandardError();
  }

  private void printWrapped(String text) {
    text.lines().forEach(line -> Formats.wrapped(line, prompt.width()).forEach(prompt::print));
  }

  @Override
  public boolean isInteractive() {
    return true;
  }

  @Override
  public @Nullable String readLine() throws InterruptedException {
    return prompt.readLine();
  }

  @Override
  public void result(String lines) {
    prompt.print(lines);
  }

  @Override
  public void log(String line) {
    log.line(line);
  }

  @Override
  public void close() {
    log.close();
    prompt.close();
  }
}
