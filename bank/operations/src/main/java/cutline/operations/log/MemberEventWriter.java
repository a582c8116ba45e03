package cutline.operations.log;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.member.EventConverter;
import cutline.runtime.listener.ProcessObserver;
import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import cutline.trace.LogHeader;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log of one process on a separate thread, so that the process never waits for the log.
 * If the buffer is full, events are dropped, which leaves a gap in the log's sequence numbers.
 */
public final class MemberEventWriter implements AutoCloseable {

  public static final MemberEventWriter NONE = new MemberEventWriter(null, _ -> {});

  private static final int BUFFER = 65_536;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  private final @Nullable LogFile file;
  private final Consumer<String> warnings;
  private final ThreadPoolExecutor writer =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(BUFFER),
          Thread.ofPlatform().name("event log").daemon().factory(),
          new ThreadPoolExecutor.DiscardPolicy());
  private volatile boolean started;

  /** Only the writer's thread may use this converter, because it isn't thread-safe. */
  private EventConverter<BranchState, Transfer> converter = EventConverter.from(0);

  public MemberEventWriter(@Nullable LogFile file, Consumer<String> warnings) {
    this.file = file;
    this.warnings = warnings;
  }

  public @Nullable ProcessObserver<BranchState, Transfer> observer(
      String process, BankDefinition bank) {
    if (file == null) {
      return null;
    }
    LogHeader header;
    try {
      header = bank.address().logHeader();
    } catch (IllegalArgumentException e) {
      warnings.accept("No log will be written: " + e.getMessage());
      return null;
    }
    put(() -> {
      converter = EventConverter.from(bank.share(process));
      return EventJson.line(process, header);
    });
    started = true;
    return (number, event) -> {
      long at = now();
      put(() -> EventJson.line(number, at, converter.details(number, event)));
    };
  }

  public void connected(String peer) {
    unnumbered(new EventDetails.Connect(peer));
  }

  public void disconnected(String peer) {
    unnumbered(new EventDetails.Disconnect(peer));
  }

  /**
   * Logs that a peer has connected or disconnected. These events have no sequence number, because
   * the process's observer doesn't receive them.
   */
  private void unnumbered(EventDetails details) {
    if (started) {
      long at = now();
      put(() -> EventJson.line(0, at, details));
    }
  }

  private void put(Supplier<String> line) {
    writer.execute(() -> write(line));
  }

  public static long now() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  private void write(Supplier<String> line) {
    if (file != null) {
      file.line(line.get());
      if (writer.getQueue().isEmpty()) {
        file.flush();
      }
    }
  }

  @Override
  public void close() {
    writer.shutdown();
    try {
      if (writer.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          && file != null) {
        file.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
