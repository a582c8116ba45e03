package cutline.grader;

import cutline.grader.judge.Grade;
import cutline.grader.judge.Results;
import cutline.grader.traffic.Round;
import java.io.IOException;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Grades the bank in the current directory.
 *
 * @param isSandboxed whether to isolate the bank
 * @param shared files and folders that a sandboxed bank may read
 */
public record BankGrader(Settings settings, boolean isSandboxed, List<Path> shared) {

  /** The {@code picture} is {@code null} if grading broke off. */
  public record Graded(Grade grade, Results.@Nullable Picture picture) {}

  /**
   * Runs the rounds.
   *
   * @param progress is called before each round
   * @param warnings gets a sentence if the sandbox may have kept the bank from running
   * @throws IOException if the sandbox doesn't work, a shared file is missing, or the grader can't
   *     run
   */
  public Graded grade(Consumer<Round> progress, Consumer<String> warnings)
      throws IOException, InterruptedException {
    if (!isSandboxed) {
      Results results = new Grader(settings).grade((round, _) -> progress.accept(round));
      return new Graded(results.grade(), results.picture());
    }
    Sandbox.check();
    Path folder = Path.of("").toRealPath();
    Sandbox sandbox = new Sandbox(folder, Sandbox.readable(shared), List.of());
    Worker.Job job = new Worker.Job(settings, sandbox, ControlGroup.prefix());
    Graded graded = Worker.grade(job, folder, ChronoUnit.FOREVER.getDuration(), progress);
    if (graded.grade.reason() != null) {
      warnings.accept(
          "The sandbox hides your files outside this folder. If the bank needs some, add --share PATH, or --no-sandbox if you trust it.");
    }
    return graded;
  }
}
