package cutline.operations.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AsyncLogTest {

  private static final class Unread extends OutputStream {

    final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    final CountDownLatch reading = new CountDownLatch(1);

    void read() {
      reading.countDown();
    }

    @Override
    public void write(int next) {
      try {
        reading.await();
        bytes.write(next);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    List<String> lines() {
      return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }
  }

  private final Unread unread = new Unread();

  private AsyncLog log() {
    return new AsyncLog(new PrintStream(unread, true, StandardCharsets.UTF_8)::println);
  }

  @Test
  void writesLinesInOrder() {
    unread.read();
    List<String> lines = IntStream.range(0, 500).mapToObj(i -> "line " + i + " ✓").toList();
    try (AsyncLog log = log()) {
      lines.forEach(log::line);
    }
    assertThat(unread.lines()).isEqualTo(lines);
  }

  @Test
  void dropsLinesInsteadOfWaitingForAReader() {
    try (AsyncLog log = log()) {
      for (int i = 0; i < 100_000; i++) {
        log.line("line " + i);
      }
      unread.read();
      await().atMost(Duration.ofMinutes(1)).until(() -> unread.lines().size() > 8_000);
    }
    List<String> written =
        unread.lines().stream().filter(line -> line.startsWith("line ")).toList();
    int dropped =
        unread.lines().stream()
            .filter(line -> line.startsWith("(lines dropped: "))
            .mapToInt(line -> Integer.parseInt(line.replaceAll("\\D", "")))
            .sum();
    assertThat(written).startsWith("line 0", "line 1");
    assertThat(written.size() + dropped).isEqualTo(100_000);
  }

  @Test
  void closeDoesNotWaitForever() {
    AsyncLog log = log();
    log.line("unread");
    log.close();
    assertThat(unread.lines()).isEmpty();
    unread.read();
  }

  @Test
  void aLogMayBeEmpty() {
    unread.read();
    log().close();
    assertThat(unread.lines()).isEmpty();
  }
}
