package cutline.operations.log;

import cutline.bank.config.ConfigurationException;
import cutline.runtime.files.FileErrors;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;

/**
 * A log that is written line by line. If a line can't be written, the log ends, and further calls
 * do nothing.
 */
public final class LogFile implements AutoCloseable {

  public static final String STANDARD_OUTPUT = "-";

  private final String name;
  private final OutputStream out;
  private final Consumer<String> warnings;
  private boolean ended;

  LogFile(String name, OutputStream out, Consumer<String> warnings) {
    this.name = name;
    this.out = new BufferedOutputStream(out);
    this.warnings = warnings;
  }

  public static LogFile create(Path file, Consumer<String> warnings) throws ConfigurationException {
    try {
      return new LogFile(file.toString(), Files.newOutputStream(file), warnings);
    } catch (IOException e) {
      throw failed(file, e);
    }
  }

  /**
   * Appends to a log file, or writes to standard output if {@code file} is {@code -}. If the file's
   * last line is incomplete, the log starts on a new line.
   */
  public static LogFile append(Path file, Consumer<String> warnings) throws ConfigurationException {
    if (file.toString().equals(STANDARD_OUTPUT)) {
      return new LogFile("standard output", new FileOutputStream(FileDescriptor.out), warnings);
    }
    try {
      OutputStream out =
          Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      if (Files.isRegularFile(file) && endsWithinALine(file)) {
        out.write('\n');
      }
      return new LogFile(file.toString(), out, warnings);
    } catch (IOException e) {
      throw failed(file, e);
    }
  }

  private static boolean endsWithinALine(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file)) {
      ByteBuffer last = ByteBuffer.allocate(1);
      return channel.size() > 0
          && channel.read(last, channel.size() - 1) == 1
          && last.get(0) != '\n';
    }
  }

  public static ConfigurationException failed(Path file, IOException e) {
    String reason = Files.isDirectory(file) ? "it is a directory" : FileErrors.whyNotWritten(e);

    return new ConfigurationException(file + ": can't be written: " + reason, e);
  }

  /** Adds a line, which may stay in a buffer until {@link #flush} is called. */
  public void line(String text) {
    write(() -> out.write((text + "\n").getBytes(StandardCharsets.UTF_8)));
  }

  public void flush() {
    write(out::flush);
  }

  private interface Writing {
    void run() throws IOException;
  }

  private void write(Writing writing) {
    if (!ended) {
      try {
        writing.run();
      } catch (IOException e) {
        end(String.valueOf(e.getMessage()));
      }
    }
  }

  public void end(String reason) {
    if (!ended) {
      ended = true;
      warnings.accept("The log in %s ends here: %s".formatted(name, reason));
    }
  }

  @Override
  public void close() {
    write(out::close);
    ended = true;
  }
}
