package cutline.backupcli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The outcome of {@code cutline-backup}, run with the launcher of the release archive. */
record Result(int exitCode, String out, String err) {

  static final Path LAUNCHER = Path.of("target/bin/cutline-backup").toAbsolutePath();

  static Result of(String... arguments) throws IOException, InterruptedException {
    return of(Map.of(), arguments);
  }

  static Result of(Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    Path err = Files.createTempFile("cutline-backup", ".txt");
    ProcessBuilder program = new ProcessBuilder(LAUNCHER.toString()).redirectError(err.toFile());
    program.command().addAll(List.of(arguments));
    program.environment().putAll(environment);
    try {
      Process process = program.start();
      String out = process.inputReader(UTF_8).readAllAsString();
      return new Result(process.waitFor(), out, Files.readString(err));
    } finally {
      Files.delete(err);
    }
  }
}
