package cutline.grader;

import cutline.grader.judge.Grade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Grades a folder of submissions.
 *
 * @param jobs how many submissions to grade at a time, at least 1
 * @param deadline the longest time for one submission
 * @param isSandboxed whether to isolate the submissions, which needs Linux and bubblewrap
 * @param shared files and folders that sandboxed submissions may read
 */
public record ClassGrader(
    Settings settings, int jobs, Duration deadline, boolean isSandboxed, List<Path> shared) {

  /**
   * Grades each folder in {@code submissions}. Writes {@code NAME.txt} and {@code NAME.json} for
   * each to {@code output}, and finally {@code marks.csv}.
   *
   * @param progress receives lines for the user, from several threads
   * @return the path of {@code marks.csv}
   * @throws IOException if there is no submission or no sandbox, {@code marks.csv} already exists,
   *     or the results can't be written
   */
  public Path grade(Path submissions, Path output, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<Path> folders = folders(submissions);
    if (isSandboxed) {
      Sandbox.check();
    }
    if (output.toFile().getCanonicalFile().toPath().startsWith(submissions.toRealPath())) {
      throw new IOException(
          "%s is among the submissions; choose another folder with --output".formatted(output));
    }
    List<Path> readable = Sandbox.readable(shared);
    List<Path> hidden =
        List.of(Files.createDirectories(output).toRealPath(), submissions.toRealPath());
    Path marks = output.resolve("marks.csv");
    if (Files.exists(marks)) {
      throw new IOException(
          "%s already exists; delete it, or choose another folder with --output".formatted(marks));
    }
    List<String> limits = ControlGroup.prefix();
    if (limits.isEmpty()) {
      progress.accept(
          "This machine can't limit a submission's memory, so one could exhaust it. For limits, grade in a login session on Linux with systemd.");
    }
    List<Callable<String>> tasks = new ArrayList<>();
    for (Path folder : folders) {
      String label =
          "[%d/%d] %s: "
              .formatted(
                  tasks.size() + 1,
                  folders.size(),
                  Report.printable(folder.getFileName().toString()));
      Worker.Job job =
          new Worker.Job(
              settings, isSandboxed ? new Sandbox(folder, readable, hidden) : null, limits);
      tasks.add(() -> mark(job, folder, output, line -> progress.accept(label + line)));
    }
    // Without a byte order mark, Excel doesn't read the file as UTF-8.
    List<String> rows = new ArrayList<>(List.of("\uFEFF" + Report.csvHeader()));
    try (ExecutorService pool = Executors.newFixedThreadPool(jobs)) {
      for (Future<String> row : pool.invokeAll(tasks)) {
        rows.add(row.resultNow());
      }
    }
    return Files.write(marks, rows);
  }

  private static List<Path> folders(Path submissions) throws IOException {
    try (Stream<Path> files = Files.list(submissions.toRealPath())) {
      List<Path> folders =
          files.filter(each -> !each.getFileName().toString().startsWith(".")).sorted().toList();
      if (folders.stream().noneMatch(Files::isDirectory)) {
        throw new IOException(
            ("%s contains no submissions; put each into a folder of its own. To grade a single bank,"
                    + " run `cutline grade` in its folder")
                .formatted(submissions));
      }
      return folders;
    }
  }

  /**
   * Returns a submission's row. Trouble with one submission, such as its name, doesn't stop the
   * others.
   */
  private String mark(Worker.Job job, Path folder, Path output, Consumer<String> progress)
      throws InterruptedException {
    String name = folder.getFileName().toString();
    Report report;
    try {
      report =
          new Report(
              !Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                  ? Grade.ungradable(
                      settings.rounds(), "it is a file or a link; unpack or copy it into a folder")
                  : Worker.grade(
                          job,
                          folder,
                          deadline,
                          round -> progress.accept("round \"%s\"".formatted(round.title)))
                      .grade());
      Files.write(output.resolve(name + ".txt"), report.lines());
      Files.writeString(output.resolve(name + ".json"), report.json() + "\n");
    } catch (InvalidPathException e) {
      report =
          new Report(
              Grade.ungradable(
                  settings.rounds(),
                  "its name is invalid in your locale; rename it, or set LC_ALL=C.UTF-8"));
    } catch (IOException e) {
      report =
          new Report(
              Grade.ungradable(
                  settings.rounds(), Report.printable(String.valueOf(e.getMessage()))));
    }
    progress.accept(report.summary() + (report.grade().review() == null ? "" : " (needs review)"));
    return report.csvRow(name);
  }
}
