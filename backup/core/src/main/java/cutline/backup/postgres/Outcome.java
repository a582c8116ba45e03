package cutline.backup.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.text.Words;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * How a client program has ended.
 *
 * @param output its standard output, without what a {@link Reader} has taken
 * @param errors its error output; never blank if it has failed
 */
public record Outcome(boolean hasFailed, String output, String errors) {

  /** Reads an output that may be too large for memory. */
  public interface Reader {
    void read(InputStream output) throws IOException;
  }

  private static final int MAX_ERROR_BYTES = 8 << 20;
  private static final int MAX_REASON_LENGTH = 4_000;
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

  /** Waits for a program. An interrupt ends it, by closing its input. */
  static Outcome of(String name, Process process, Reader reader)
      throws IOException, InterruptedException {
    try (var _ = process.getOutputStream()) {
      Future<String> output = inBackground(() -> readOutput(process.getInputStream(), reader));
      Future<String> errors = inBackground(() -> readErrors(process.getErrorStream()));
      int exitCode = process.waitFor();
      if (exitCode == 0) {
        return new Outcome(false, output.get(), errors.get().strip());
      }
      return new Outcome(
          true,
          "",
          errors.get().isBlank()
              ? "%s: failed with exit code %d".formatted(name, exitCode)
              : errors.get().strip());
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } finally {
      process
          .onExit()
          .completeOnTimeout(process, EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
          .join();
      process.destroy();
    }
  }

  public String outputOrThrow(Database database) throws BackupException {
    if (hasFailed) {
      throw new BackupException(
          Kind.SERVER, database + ": " + Words.shortened(errors, MAX_REASON_LENGTH));
    }
    return output;
  }

  private static String readOutput(InputStream in, Reader reader) throws IOException {
    try (in) { // If the reader fails, this ends the program.
      reader.read(in);
      return new String(in.readAllBytes(), UTF_8).strip();
    }
  }

  /** Of a flood of messages, keeps the start and the end. */
  private static String readErrors(InputStream in) throws IOException {
    String text = "";
    for (byte[] block = in.readNBytes(MAX_ERROR_BYTES);
        block.length > 0;
        block = in.readNBytes(MAX_ERROR_BYTES)) {
      text = Words.shortened(text + new String(block, UTF_8), MAX_ERROR_BYTES);
    }
    return text;
  }

  /** A program blocks on a full pipe, and a thread that reads a pipe can't be interrupted. */
  private static <T> Future<T> inBackground(Callable<T> read) {
    FutureTask<T> task = new FutureTask<>(read);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }
}
