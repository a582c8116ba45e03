package cutline.grader.traffic;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a student's program.
 *
 * @param exit {@code null} if the program is still running
 * @param output the start of its standard output
 * @param lastLines the end of its error output, without control characters. If the program has
 *     ended without any, the end of its standard output.
 * @param defect what keeps the program's script from running, and what to do; {@code null} if
 *     nothing is known
 */
public record Program(
    String name,
    @Nullable Exit exit,
    String output,
    List<String> lastLines,
    @Nullable String defect) {

  /** When a program ended, and with which exit code. */
  public record Exit(long at, int code) {}
}
