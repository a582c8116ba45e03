package cutline.grader;

import cutline.grader.BankGrader.Graded;
import cutline.grader.judge.Grade;
import cutline.grader.judge.Results;
import cutline.grader.judge.Results.Picture;
import cutline.grader.traffic.Round;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Grades one submission in a process of its own, because the proxy must be in the submission's
 * network. The grade returns through a pipe that the sandbox hides from the submission.
 */
final class Worker {

  /** In bytes. The picture of a round under load takes megabytes. */
  private static final int MAX_UPDATES = 64 << 20;

  private static final JsonMapper JSON = new JsonMapper();
  private static final List<String> FLAGS =
      List.of(
          "-Xmx512m",
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData",
          "-XX:+DisplayVMOutputToStderr",
          "-Xlog:disable",
          "-Dstdout.encoding=UTF-8",
          "--sun-misc-unsafe-memory-access=allow");

  /** {@code limits} is a {@link ControlGroup#prefix}. */
  record Job(Settings settings, @Nullable Sandbox sandbox, List<String> limits) {}

  /** The grade so far, and the round that runs next; {@code null} if the grade is final. */
  private record Update(@Nullable Round next, Grade grade, @Nullable Picture picture) {}

  private Worker() {}

  public static void main(String[] args) throws InterruptedException {
    Job job = JSON.readValue(System.in, Job.class);
    try {
      if (job.sandbox != null) {
        job.sandbox.prepare();
      }
      Results results =
          new Grader(job.settings, job.sandbox).grade((next, grade) -> print(next, grade, null));
      print(null, results.grade(), results.picture());
    } catch (IOException e) {
      print(
          null,
          Grade.ungradable(job.settings.rounds(), Report.printable(String.valueOf(e.getMessage()))),
          null);
    }
  }

  private static void print(@Nullable Round next, Grade grade, @Nullable Picture picture) {
    System.out.println(JSON.writeValueAsString(new Update(next, grade, picture)));
  }

  /** Grades {@code folder}. If it misses the deadline, its finished rounds still count. */
  static Graded grade(Job job, Path folder, Duration deadline, Consumer<Round> progress)
      throws IOException, InterruptedException {
    // In the submission's folder, a PATH with "." would run its programs outside the sandbox.
    File directory = job.sandbox == null ? folder.toFile() : new File("/");
    Process process = new ProcessBuilder(command(job)).directory(directory).start();
    try {
      Output errors = new Output(process.getErrorStream());
      Output updates = new Output(process.getInputStream(), MAX_UPDATES);
      JSON.writeValue(process.getOutputStream(), job);
      Grade grade = new Results(job.settings.rounds()).grade();
      int read = 0;
      for (long start = System.nanoTime();
          deadline.compareTo(Duration.ofNanos(System.nanoTime() - start)) > 0; ) {
        boolean hasEnded = process.waitFor(Duration.ofMillis(200));
        if (hasEnded) {
          updates.awaitEnd();
        }
        String[] lines = updates.start().split("\n", -1);
        while (read < lines.length - 1) {
          Update update = JSON.readValue(lines[read++], Update.class);
          grade = update.grade;
          if (update.next == null) {
            return new Graded(grade, update.picture);
          }
          progress.accept(update.next);
        }
        if (hasEnded) {
          return new Graded(
              grade.withNote(
                  "the grader ended with exit code %d; grade this submission again. %s"
                      .formatted(process.exitValue(), String.join(" ", errors.lastLines()))),
              null);
        }
      }
      return new Graded(grade.withNote("grading took too long; try a longer --deadline"), null);
    } catch (JacksonException e) {
      throw new IOException("the grader's answer was damaged; grade this submission again", e);
    } finally {
      process.toHandle().destroyForcibly();
    }
  }

  private static List<String> command(Job job) {
    List<String> command = new ArrayList<>(job.limits);
    command.addAll(job.sandbox == null ? List.of() : job.sandbox.outer());
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(FLAGS);
    if (job.sandbox != null) {
      command.add("-Djava.io.tmpdir=" + Sandbox.SCRATCH);
    }
    String classPath =
        Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1))
            .map(entry -> Path.of(entry).toAbsolutePath().toString())
            .collect(Collectors.joining(File.pathSeparator));
    command.addAll(List.of("-cp", classPath, Worker.class.getName()));
    return command;
  }
}
