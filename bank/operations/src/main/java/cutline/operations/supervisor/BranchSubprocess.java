package cutline.operations.supervisor;

import cutline.operations.TransportProtocol;
import cutline.operations.UnavailableException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A branch as a child process. It exits when its standard input ends, so it never outlives the
 * process that started it.
 */
public final class BranchSubprocess implements AutoCloseable {

  private static final Pattern LISTENING =
      Pattern.compile("\\S+ listening on (\\d+)(?: \\(UDP\\))?,.*");
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * If a signal ends a process, the process's exit code is this number plus the signal's number.
   */
  private static final int SIGNAL_BASE = 128;

  private final String name;
  private final Process process;
  private final CompletableFuture<Integer> port = new CompletableFuture<>();
  private final CompletableFuture<String> lastLine = new CompletableFuture<>();

  /** Whether {@link #kill} was called. On Windows, the exit code doesn't show that. */
  private volatile boolean killed;

  private BranchSubprocess(String name, Process process) {
    this.name = name;
    this.process = process;
  }

  /** {@code program} is the command line that runs {@code cutline}. */
  public static BranchSubprocess start(
      List<String> program, String name, int port, TransportProtocol protocol, List<String> options)
      throws IOException {
    List<String> arguments = new ArrayList<>(program);
    arguments.addAll(List.of("branch", name, "" + port, "--quiet", "--until-end-of-input"));
    arguments.addAll(List.of("--bind", "127.0.0.1", "--transport", protocol.word()));
    arguments.addAll(options);
    ProcessBuilder builder = new ProcessBuilder(arguments);
    // CUTLINE_TLS names the certificate of the program that controls the bank. A branch must not
    // use this certificate.
    builder.environment().remove("CUTLINE_TLS");
    // The command line already has this JVM's options, and an agent can't be loaded twice.
    List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
        .forEach(builder.environment()::remove);
    BranchSubprocess branch = new BranchSubprocess(name, builder.start());
    Thread.ofPlatform().daemon().start(branch::readLog);
    return branch;
  }

  private void readLog() {
    String last = "it printed nothing";
    try (BufferedReader log = process.errorReader(StandardCharsets.UTF_8)) {
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        Matcher listening = LISTENING.matcher(line);
        if (listening.matches()) {
          port.complete(Integer.parseInt(listening.group(1)));
        }
        last = line.startsWith("hint: ") ? last : line; // The hint is for a user at a terminal.
      }
    } catch (IOException e) {
      last = String.valueOf(e.getMessage());
    }
    lastLine.complete(last);
    port.completeExceptionally(new IOException(last));
  }

  public String name() {
    return name;
  }

  public int awaitPort() throws UnavailableException, InterruptedException {
    try {
      return port.get();
    } catch (ExecutionException e) {
      throw new UnavailableException("branch %s stopped: %s".formatted(name, lastLine.join()));
    }
  }

  /** Returns whether {@link #awaitPort} would end within this time. */
  boolean hasStartEnded(Duration timeout) throws InterruptedException {
    try {
      port.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      return port.isDone();
    }
  }

  void whenListening(Runnable action) {
    var _ = port.thenRun(action);
  }

  public InputStream output() {
    return process.getInputStream();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Waits until the process has ended, and returns whether it was killed. */
  public boolean awaitKill() throws InterruptedException {
    return process.waitFor() > SIGNAL_BASE || killed;
  }

  /**
   * When the process has ended, {@code action} receives the reason: either the signal, or the exit
   * code and the last line of output.
   */
  public void whenEnded(Consumer<String> action) {
    var _ =
        process
            .onExit()
            .thenCombine(
                lastLine,
                (ended, line) ->
                    ended.exitValue() > SIGNAL_BASE
                        ? "signal " + (ended.exitValue() - SIGNAL_BASE)
                        : "exit code %d: %s".formatted(ended.exitValue(), line))
            .thenAccept(action);
  }

  public void freeze(Duration time) throws IOException, InterruptedException {
    // A separate process suspends and resumes the branch, so that the branch is resumed even if
    // this program is killed.
    String script =
        "trap '' INT; kill -STOP %1$d && sleep %2$d.%3$03d; kill -CONT %1$d"
            .formatted(process.pid(), time.toSeconds(), time.toMillisPart());
    new ProcessBuilder("sh", "-c", script)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  public void kill() throws InterruptedException {
    // Don't use Process.destroyForcibly, which would also close the output and lose its last lines.
    killed = process.isAlive();
    process.toHandle().destroyForcibly();
    process.waitFor();
  }

  public void requestEnd() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      process.destroyForcibly();
    }
  }

  @Override
  public void close() {
    requestEnd();
    try {
      if (!process.waitFor(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
    // Wait even if the process was killed, because it might still be writing to files that the
    // caller is about to delete.
    var _ = process.onExit().join();
  }
}
