package cutline.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;

/** Runs a program in a terminal, so that tests can press keys and read the screen. */
public final class Tmux implements AutoCloseable {

  /** Each read of the screen starts a process, so polling more often would slow down the tests. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** A separate tmux server keeps the tests apart from the user's own terminals. */
  private final String server = "cutline-" + UUID.randomUUID();

  private Tmux() {}

  public static Tmux start(
      int columns, int rows, Path directory, Map<String, String> environment, List<String> command)
      throws IOException, InterruptedException {
    Prerequisite.program("tmux", "tmux");
    Tmux tmux = new Tmux();
    List<String> arguments = new ArrayList<>();
    arguments.addAll(List.of("-f", "/dev/null", "new-session", "-d"));
    arguments.addAll(List.of("-x", "" + columns, "-y", "" + rows, "-c", directory.toString()));
    environment.forEach((name, value) -> arguments.addAll(List.of("-e", name + "=" + value)));
    // After the program has ended, the terminal stays open and shows the exit code. The trap
    // prevents Ctrl-C from also ending the shell that runs the program.
    arguments.add(
        "sh -c 'trap : INT; \"$@\"; echo \"(exit $?)\"; sleep 600' sh "
            + String.join(" ", command.stream().map(Tmux::quoted).toList()));
    tmux.run(arguments);
    return tmux;
  }

  private static String quoted(String argument) {
    return "'" + argument.replace("'", "'\\''") + "'";
  }

  /**
   * Presses keys, given by their tmux names, such as {@code "Enter"}, {@code "Up"} or {@code
   * "C-c"}.
   */
  public Tmux keys(String... keys) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("send-keys"));
    arguments.addAll(List.of(keys));
    run(arguments);
    return this;
  }

  public Tmux line(String text) throws IOException, InterruptedException {
    run(List.of("send-keys", "-l", text));
    return keys("Enter");
  }

  public Tmux resize(int columns, int rows) throws IOException, InterruptedException {
    run(List.of("resize-window", "-x", "" + columns, "-y", "" + rows));
    return this;
  }

  public List<String> screen() throws IOException, InterruptedException {
    return run(List.of("capture-pane", "-p")).lines().toList();
  }

  public String styled() throws IOException, InterruptedException {
    return run(List.of("capture-pane", "-p", "-e"));
  }

  public ProcessHandle program() throws IOException, InterruptedException {
    return programs().stream()
        .filter(each -> each.info().command().orElse("").endsWith("java"))
        .findFirst()
        .orElseThrow();
  }

  private List<ProcessHandle> programs() throws IOException, InterruptedException {
    long shell = Long.parseLong(run(List.of("display-message", "-p", "#{pane_pid}")).strip());
    return ProcessHandle.of(shell).stream().flatMap(ProcessHandle::descendants).toList();
  }

  public List<String> history() throws IOException, InterruptedException {
    return run(List.of("capture-pane", "-p", "-S", "-5000")).lines().toList();
  }

  public List<String> await(Predicate<List<String>> wanted)
      throws IOException, InterruptedException {
    try {
      polling().until(() -> wanted.test(screen()));
    } catch (ConditionTimeoutException e) {
      assertThat(wanted.test(screen())).as("the screen %s", screen()).isTrue();
    }
    return screen();
  }

  public List<String> awaitLine(String regex) throws IOException, InterruptedException {
    Predicate<String> line = java.util.regex.Pattern.compile(regex).asPredicate();
    try {
      polling().until(() -> screen().stream().anyMatch(line));
    } catch (ConditionTimeoutException e) {
      assertThat(screen()).as("the screen has a line " + regex).anyMatch(line);
    }
    return screen();
  }

  private static ConditionFactory polling() {
    return Awaitility.await()
        .atMost(SocketBank.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL_INTERVAL);
  }

  private String run(List<String> arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("tmux", "-u", "-L", server));
    command.addAll(arguments);
    Process process =
        new ProcessBuilder(Program.heedingInterrupts(command)).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s: %s", command, output).isZero();
    return output;
  }

  @Override
  public void close() throws IOException {
    try {
      List<ProcessHandle> programs = programs();
      new ProcessBuilder("tmux", "-L", server, "kill-server").start().waitFor();
      Processes.end(programs);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
