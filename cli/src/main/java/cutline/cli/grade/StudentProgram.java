package cutline.cli.grade;

import cutline.cli.command.Platform;
import cutline.runtime.Untrusted;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A program of the student's bank, with all processes that it starts. */
final class StudentProgram implements AutoCloseable {

  /**
   * Runs the command in a process group of its own. A part of this group waits for the end of
   * standard input, and then kills all processes of the program. So the program ends even if
   * Cutline is killed. Processes that have left the group are found by an environment variable, but
   * only on Linux.
   */
  private static final String SCRIPT =
      """
      exec 3<&0 </dev/null
      if command -v setsid >/dev/null; then new=setsid; else set -m; new=; fi
      $new sh -c '{
          read -r _ <&3
          while
            all=$(grep -ls "CUTLINE_PROGRAM=$$;" /proc/[0-9]*/environ | tr -dc "0-9\\n")
            [ -n "$all" ]
          do kill -9 $all; sleep 0.1; done
          kill -9 0
        } 2>/dev/null &
        export CUTLINE_PROGRAM="$$;"
        exec sh -c "$1" 3<&-' sh "$1" &
      exec 3<&-
      wait $!
      """;

  /** Lines with the places of an error are indented. */
  private static final Pattern ERROR = Pattern.compile("^(?=\\S).*([Ee]rror|[Ee]xception|panic)");

  private static final int MAX_OUTPUT = 8 * 1024 * 1024;
  private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

  /** If the controller closes its connections and ends, a branch may end this much earlier. */
  static final Duration CLOSING_TIME = Duration.ofSeconds(2);

  final String name;
  private final Process process;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final Thread reader;

  /** When the program ended, by {@link System#nanoTime}. */
  private final CompletableFuture<Long> end;

  StudentProgram(String name, String command) throws IOException {
    this.name = name;
    ProcessBuilder shell =
        Platform.IS_WINDOWS
            ? new ProcessBuilder("cmd", "/d", "/s", "/c", '"' + command + '"')
                .redirectInput(new File("NUL"))
            : new ProcessBuilder("sh", "-c", SCRIPT, "sh", command);
    this.process = shell.redirectErrorStream(true).start();
    this.reader = Thread.ofPlatform().daemon().start(this::read);
    this.end = process.onExit().thenApply(_ -> System.nanoTime());
  }

  /** Replaces {@code {file}} in a command. On Windows, a temporary file's path often has spaces. */
  static String withFile(String command, Path file) {
    return Platform.IS_WINDOWS
        ? command.replace("\"{file}\"", "{file}").replace("{file}", "\"" + file + "\"")
        : command.replace("{file}", file.toString());
  }

  private void read() {
    byte[] buffer = new byte[8_192];
    try (InputStream in = process.getInputStream()) {
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        synchronized (output) {
          output.write(buffer, 0, Math.min(length, MAX_OUTPUT - output.size()));
        }
      }
    } catch (IOException e) {
      // The program was killed.
    }
  }

  /** Whether the program ended a while ago, or floods its output. */
  boolean hasEnded() {
    return isFlooding()
        || (end.isDone() && System.nanoTime() - end.join() > CLOSING_TIME.toNanos());
  }

  boolean hasCrashed() {
    return hasEnded() && end.isDone() && process.exitValue() != 0;
  }

  /** Whether this is the controller, and it has finished its work. */
  boolean hasFinished() {
    return isController() && end.isDone() && !isFlooding() && process.exitValue() == 0;
  }

  /** Returns a time by which programs can be sorted to find out which one ended first. */
  long endedAt() {
    return end.getNow(Long.MIN_VALUE);
  }

  private boolean isController() {
    return name.equals(Recording.CONTROLLER);
  }

  /** Explains why the program has ended. */
  Fault failure() {
    if (isFlooding()) {
      return new Fault(Mistake.FLOOD, name, name + " prints all the time, without a pause");
    }
    if (process.exitValue() == 0) {
      return new Fault(
          Mistake.ENDED, name, name + " ended, but a branch must run until it is stopped");
    }
    awaitOutput();
    String reason = reason(output());
    return new Fault(
        Mistake.ENDED,
        name,
        "%s ended with exit code %d%s"
            .formatted(
                isController() ? "the controller" : name,
                process.exitValue(),
                reason.isEmpty() ? "" : ": " + Untrusted.line(reason.strip())));
  }

  /** Returns the last line that looks like an error message, or otherwise the last line. */
  private static String reason(String output) {
    List<String> lines = output.lines().filter(line -> !line.isBlank()).toList().reversed();
    return lines.stream()
        .filter(line -> ERROR.matcher(line).find())
        .findFirst()
        .orElse(lines.isEmpty() ? "" : lines.getFirst());
  }

  /** Waits until the program's processes have closed their output, or have been killed. */
  private void awaitOutput() {
    try {
      reader.join(END_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isFlooding() {
    synchronized (output) {
      return output.size() == MAX_OUTPUT;
    }
  }

  /**
   * Returns how long the program's threads have had to wait for a processor, in nanoseconds. On
   * systems other than Linux, this is always 0.
   */
  long waitedForProcessor() {
    return Stream.concat(Stream.of(process.toHandle()), process.descendants())
        .mapToLong(each -> waited(Path.of("/proc", "" + each.pid(), "task")))
        .sum();
  }

  private static long waited(Path threads) {
    long nanos = 0;
    try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
      for (Path thread : all) {
        nanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 3)[1]);
      }
    } catch (IOException | DirectoryIteratorException e) {
      // The process or the thread has just ended, or this isn't Linux.
    }
    return nanos;
  }

  /** Returns what the program has printed. */
  String output() {
    synchronized (output) {
      return output.toString(StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() {
    if (Platform.IS_WINDOWS) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      process.destroyForcibly();
    }
    awaitOutput();
  }
}
