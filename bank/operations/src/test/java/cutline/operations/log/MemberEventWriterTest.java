package cutline.operations.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.Transfer;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.ProcessObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

class MemberEventWriterTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern NUMBER = Pattern.compile("\"number\":(\\d+)");

  private final BankDefinition bank =
      BankDefinition.ofBranches(
          2_000,
          List.of(new Member("A", "127.0.0.1", 1), new Member("B", "127.0.0.1", 2)),
          TrafficSettings.irregular(Duration.ofSeconds(1), DurationRange.NONE, 1, 1));

  private final Queue<String> warnings = new ConcurrentLinkedQueue<>();

  private MemberEventWriter writer(LogFile file) {
    return new MemberEventWriter(file, warnings::add);
  }

  private ProcessObserver<BranchState, Transfer> observer(MemberEventWriter writer) {
    return Objects.requireNonNull(writer.observer("A", bank));
  }

  private static ProcessEvent<BranchState, Transfer> sent(long number) {
    return new ProcessEvent.Sent<>("B", "A>B" + number, new Transfer(1));
  }

  static boolean hasFullDevice() {
    return Path.of("/dev/full").toFile().exists();
  }

  @Test
  @EnabledIf("hasFullDevice")
  void onAFullDiskTheLogEndsWithOneMessage() throws Exception {
    try (MemberEventWriter writer = writer(LogFile.append(Path.of("/dev/full"), warnings::add))) {
      ProcessObserver<BranchState, Transfer> observer = observer(writer);
      await().atMost(TIMEOUT).until(() -> !warnings.isEmpty());
      for (long number = 1; number <= 200_000; number++) {
        observer.event(number, sent(number));
      }
    }
    assertThat(warnings)
        .singleElement()
        .asString()
        .startsWith("The log in /dev/full ends here: ")
        .contains("No space left");
  }

  /** Simulates a stalled disk: every write blocks until {@code resumed} is counted down. */
  private static final class Stalled extends OutputStream {

    private final CountDownLatch resumed = new CountDownLatch(1);
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      try {
        resumed.await();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      written.write(bytes, from, count);
    }

    List<String> lines() {
      return written.toString(StandardCharsets.UTF_8).lines().toList();
    }
  }

  @Test
  void aSlowDiskLeavesGapsInTheLog() {
    long events = 300_000;
    int kept = 65_000;
    Stalled disk = new Stalled();
    try (MemberEventWriter writer = writer(new LogFile("a slow disk", disk, warnings::add))) {
      ProcessObserver<BranchState, Transfer> observer = observer(writer);
      for (long number = 1; number <= events; number++) {
        observer.event(number, sent(number));
      }
      disk.resumed.countDown();
      // On a slow machine, close() may give up before everything is written, so wait here.
      await().atMost(TIMEOUT).until(() -> disk.lines().size() > kept);
    }
    assertThat(warnings).isEmpty();
    List<Long> numbers =
        disk.lines().stream()
            .flatMap(line -> NUMBER.matcher(line).results())
            .map(MatchResult::group)
            .map(found -> Long.valueOf(found.substring(found.indexOf(':') + 1)))
            .toList();
    assertThat(numbers).isSorted().doesNotHaveDuplicates();
    assertThat(numbers.size()).isBetween(kept, 100_000);
    assertThat(numbers).startsWith(1L, 2L, 3L);
  }

  @Test
  @Tag("long")
  void closeDoesNotWaitForever() {
    Stalled disk = new Stalled();
    MemberEventWriter writer = writer(new LogFile("a dead disk", disk, warnings::add));
    ProcessObserver<BranchState, Transfer> observer = observer(writer);
    for (long number = 1; number <= 100_000; number++) {
      observer.event(number, sent(number));
    }
    writer.close();
    disk.resumed.countDown();
    assertThat(warnings).isEmpty();
  }
}
