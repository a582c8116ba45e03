package cutline.grader;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;

/** Reads a stream of a program, and keeps only its start and its end. */
final class Output {

  private static final int MAX_START = 1 << 20;
  private static final int MAX_END = 4_096;
  private static final int MAX_LINES = 8;
  private static final Duration END_TIMEOUT = Duration.ofSeconds(2);

  private final ByteArrayOutputStream start = new ByteArrayOutputStream();
  private final Thread reader;
  private volatile String end = "";

  Output(InputStream stream) {
    this(stream, MAX_START);
  }

  /** Keeps the first {@code maxStart} bytes as the start. */
  Output(InputStream stream, int maxStart) {
    this.reader = Thread.ofPlatform().daemon().start(() -> read(stream, maxStart));
  }

  private void read(InputStream stream, int maxStart) {
    byte[] buffer = new byte[8_192];
    try (stream) {
      for (int length = stream.read(buffer); length >= 0; length = stream.read(buffer)) {
        start.write(buffer, 0, Math.min(length, maxStart - start.size()));
        String text = end + new String(buffer, 0, length, UTF_8);
        end = text.substring(Math.max(0, text.length() - MAX_END));
      }
    } catch (IOException e) {
      // The program was killed.
    }
  }

  /** Waits a moment for the stream to end. */
  void awaitEnd() {
    try {
      reader.join(END_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  String start() {
    return start.toString(UTF_8);
  }

  /** Leaves out all but the first frame of a Java stack trace, so that its message is included. */
  List<String> lastLines() {
    List<String> lines =
        end.replaceAll("(\tat .*\\R)(?:\tat .*\\R)++", "$1")
            .lines()
            .map(Report::printable)
            .filter(line -> !line.isBlank())
            .toList();
    return lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size());
  }
}
