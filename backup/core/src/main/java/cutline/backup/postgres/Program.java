package cutline.backup.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.text.Words;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A client program that {@link PostgresTool} has started. Closing it ends the program. */
public final class Program implements AutoCloseable {

  private static final int MAX_ERROR_BYTES = 1 << 20;
  private static final int MAX_REASON_LENGTH = 4_000;
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);
  private static final Pattern FIRST_ERROR = Pattern.compile("(?im)^.{0,80}(error|fatal):");

  private final Database database;
  private final String name;
  private final Process process;
  private final Future<String> errors;

  Program(Database database, String name, Process process) {
    this.database = database;
    this.name = name;
    this.process = process;
    errors = inBackground(this::readErrors);
  }

  OutputStream input() {
    return process.getOutputStream();
  }

  public InputStream output() {
    return process.getInputStream();
  }

  /** Waits for the program to succeed, and returns its output. */
  String awaitOutput() throws BackupException, InterruptedException {
    Future<String> output = inBackground(() -> new String(output().readAllBytes(), UTF_8));
    awaitSuccess();
    return get(output).strip();
  }

  /** Waits for the program to succeed, and returns its error output. */
  public String awaitSuccess() throws BackupException, InterruptedException {
    if (process.waitFor() != 0) {
      throw new BackupException(Kind.SERVER, database + ": " + reason(get(errors)));
    }
    return get(errors);
  }

  /** Keeps everything from the first error on, because the server's reason often comes later. */
  private String reason(String errorOutput) {
    Matcher first = FIRST_ERROR.matcher(errorOutput);
    String reason = errorOutput.substring(first.find() ? first.start() : 0).strip();
    if (reason.isEmpty()) {
      return "%s failed with exit code %d".formatted(name, process.exitValue());
    }
    return Words.shortened(reason, MAX_REASON_LENGTH);
  }

  /** Of a flood of messages, keeps the start and the end. */
  private String readErrors() throws IOException {
    InputStream in = process.getErrorStream();
    StringBuilder text = new StringBuilder();
    for (byte[] block = in.readNBytes(MAX_ERROR_BYTES);
        block.length > 0;
        block = in.readNBytes(MAX_ERROR_BYTES)) {
      text.append(new String(block, UTF_8));
      if (text.length() > 2 * MAX_ERROR_BYTES) {
        text.delete(MAX_ERROR_BYTES, text.length() - MAX_ERROR_BYTES);
      }
    }
    return text.toString();
  }

  /** A program blocks on a full pipe, and a thread that reads a pipe can't be interrupted. */
  private static Future<String> inBackground(Callable<String> read) {
    FutureTask<String> task = new FutureTask<>(read);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private String get(Future<String> text) throws BackupException, InterruptedException {
    try {
      return text.get();
    } catch (ExecutionException e) {
      throw new BackupException(
          Kind.SERVER, "%s: the output of %s can't be read".formatted(database, name), e);
    }
  }

  @Override
  public void close() {
    try {
      input().close();
    } catch (IOException e) {
      // The program has already ended.
    }
    process.onExit().completeOnTimeout(process, EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    process.destroy();
  }
}
