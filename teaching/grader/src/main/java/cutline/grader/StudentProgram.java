package cutline.grader;

import cutline.grader.traffic.Program;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
        } >/dev/null 2>&1 &
        export CUTLINE_PROGRAM="$$;"
        exec sh -c "$1" 3<&-' sh "$1" &
      exec 3<&-
      wait $!
      """;

  private static final boolean IS_WINDOWS = File.separatorChar == '\\';

  /** A program in the bank's folder that a command runs directly, such as {@code ./branch}. */
  private static final Pattern OWN_PROGRAM = Pattern.compile("(?:^|[;&])\\s*(\\./[\\w./-]+)");

  private final String name;
  private final @Nullable String defect;
  private final Process process;
  private final boolean hasScript;
  private final Output output;
  private final Output errors;
  private volatile Program.@Nullable Exit exit;

  /** {@code clock} returns the round's time in milliseconds. */
  StudentProgram(String name, ProcessBuilder builder, @Nullable String defect, LongSupplier clock)
      throws IOException {
    builder.environment().put("PYTHONUNBUFFERED", "1");
    this.name = name;
    this.defect = defect;
    this.hasScript = builder.command().contains(SCRIPT);
    this.process = builder.start();
    this.output = new Output(process.getInputStream());
    this.errors = new Output(process.getErrorStream());
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          int code = process.onExit().join().exitValue();
          long at = clock.getAsLong();
          close();
          exit = new Program.Exit(at, code);
        });
  }

  /** Prepares a command to run without a sandbox. */
  static ProcessBuilder shell(String command) {
    return IS_WINDOWS
        ? new ProcessBuilder("cmd", "/d", "/s", "/c", '"' + command + '"')
            .redirectInput(new File("NUL"))
        : new ProcessBuilder("sh", "-c", SCRIPT, "sh", command);
  }

  /**
   * Replaces {@code {file}} in a command. On Windows, a temporary file's path often has spaces.
   * Elsewhere, a path such as {@code /../../tmp/file} works even if the controller puts {@code ./}
   * in front of it.
   */
  static String withFile(String command, Path file, Path directory) {
    return IS_WINDOWS
        ? command.replace("\"{file}\"", "{file}").replace("{file}", "\"" + file + "\"")
        : command.replace("{file}", "/..".repeat(directory.getNameCount()) + file);
  }

  /**
   * Returns what is wrong with a command's script if it was saved on Windows, or else {@code null}.
   * The shell would only say that the script is "not found", or nothing at all.
   */
  static @Nullable String defect(String command, Path directory) throws IOException {
    for (MatchResult program : OWN_PROGRAM.matcher(command).results().toList()) {
      Path file = directory.resolve(program.group(1));
      if (Files.isRegularFile(file) && Files.isReadable(file)) {
        try (InputStream in = Files.newInputStream(file)) {
          String start = new String(in.readNBytes(256), StandardCharsets.UTF_8);
          if (start.matches("(?s)(\uFEFF|[^\n\0]*\r\n).*")) {
            return "%s has %s; convert it with dos2unix"
                .formatted(
                    program.group(1),
                    start.contains("\r\n") ? "Windows' line ends" : "a byte order mark");
          }
        }
      }
    }
    return null;
  }

  Program state() {
    Program.Exit end = exit;
    List<String> lines = errors.lastLines();
    return new Program(
        name,
        end,
        output.start(),
        lines.isEmpty() && end != null ? output.lastLines() : lines,
        defect);
  }

  @Override
  public void close() {
    if (!hasScript && process.isAlive()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.toHandle().destroyForcibly();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      process.destroyForcibly();
    }
    output.awaitEnd();
    errors.awaitEnd();
  }
}
