package cutline.servers;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A shell that runs a server. When this process ends, even if it is killed, the shell stops the
 * server and deletes the server's directory.
 */
final class ServerShell implements AutoCloseable {

  private static final String SCRIPT =
      """
      trap '' INT TERM HUP
      cd "$0" || exit
      while read -r command; do
        if eval "$command" >>log 2>&1 </dev/null; then
          echo done
        else
          tail -n 5 log | tr '\\n' ' '
          echo
        fi
      done
      eval "$1" >>log 2>&1
      cd / && rm -rf "$0"
      """;

  private final Process process;
  private final Writer commands;
  private final BufferedReader answers;

  /**
   * {@code stop} is the shell command that stops the server. Commands can refer to {@code stop} as
   * {@code $1}, and to {@code arguments} as {@code $2} and so on. {@code prefix} can make the shell
   * run as a different user.
   */
  ServerShell(Path directory, List<String> prefix, String stop, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("sh", "-c", SCRIPT, directory.toString(), stop));
    command.addAll(List.of(arguments));
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    commands = process.outputWriter(StandardCharsets.UTF_8);
    answers = process.inputReader(StandardCharsets.UTF_8);
  }

  /** Runs a one-line command and waits for it. If the command fails, the shell ends. */
  synchronized void run(String command) throws IOException {
    commands.write(command + "\n");
    commands.flush();
    String answer = answers.readLine();
    if (!"done".equals(answer)) {
      close();
      throw new IOException("cannot start or stop a server: " + answer);
    }
  }

  @Override
  public void close() throws IOException {
    commands.close();
    process.onExit().join();
  }
}
