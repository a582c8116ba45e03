package cutline.services;

import static java.util.concurrent.CompletableFuture.completedFuture;

import cutline.services.ControlTopic.Entry;
import cutline.services.ServiceRow.RelayRight;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.RecordTooLargeException;

/**
 * Makes the service's cuts, which record the state of its database for each snapshot. This class
 * runs on the thread that sends the service's messages, so that no message gets a number during a
 * cut.
 */
final class Cutter implements AutoCloseable {

  /** How long the database's state is kept for a dump, which must start within this time. */
  private static final Duration PIN_TIMEOUT = Duration.ofSeconds(60);

  /** A cut reports on at most this many snapshots, because older ones have already ended. */
  private static final int MAX_PARTS = 10;

  /** The limit is low, because each pin occupies a database connection. */
  private static final int MAX_PINS = 2;

  private record Kept(Pin pin, long snapshot, long until) {}

  private final String service;
  private final RelayRight right;
  private final ControlTopic control;
  private final Queue<Kept> pins = new ArrayDeque<>();

  Cutter(String service, RelayRight right, ControlTopic control) {
    this.service = service;
    this.right = right;
    this.control = control;
  }

  long cutIfStarted(List<Entry> entries) throws Exception {
    long now = System.nanoTime();
    release(kept -> kept.until() - now < 0);
    List<Entry> snapshots =
        entries.stream().filter(entry -> entry.kind().equals(ControlTopic.SNAPSHOT)).toList();
    long newest =
        entries.stream().filter(Entry::requiresCut).mapToLong(Entry::number).max().orElse(0);
    if (newest > 0) {
      cut(newest, snapshots);
    }
    for (Entry entry : entries) {
      boolean isComplete = entry.kind().equals(ControlTopic.COMPLETE);
      if (isComplete || entry.kind().equals(ControlTopic.ABORTED)) {
        release(kept -> entry.text().equals("" + kept.snapshot()));
      }
      if (isComplete) {
        String change = "backed_up = to_timestamp(? / 1000.0) WHERE relay = ?";
        right
            .database()
            .transaction(own -> ServiceRow.set(own, change, entry.atMillis(), right.instance()));
      }
    }
    return newest;
  }

  /** Makes one cut for all the given snapshots. The newest one for dumps keeps the pinned state. */
  private void cut(long newest, List<Entry> snapshots) throws Exception {
    right.announce(newest);
    Future<ServicePart> pinned =
        snapshots.isEmpty() ? completedFuture(ServicePart.late(service)) : pin(newest, snapshots);
    long skipped; // An instance that waited too long has skipped the snapshots up to this number.
    ServicePart part;
    try {
      skipped = right.cut(newest, newest);
    } finally {
      part = pinned.get(); // The pin must not be closed while it is being read.
    }
    for (Kept kept : pins) {
      if (kept.pin().lsn().equals(part.lsn()) && !kept.pin().isAlive()) {
        part = ServicePart.failed(service, "it lost its database connection during the cut");
      }
    }
    release(kept -> kept.pin().exported() == null);
    for (Entry each :
        snapshots.subList(Math.max(0, snapshots.size() - MAX_PARTS), snapshots.size())) {
      report(each.number(), each.number() > skipped ? part : ServicePart.late(service));
    }
    if (newest <= skipped) {
      control.fillUpTo(skipped);
    }
  }

  private void report(long snapshot, ServicePart part) throws Exception {
    String head = "%s %s\n".formatted(snapshot, service);
    try {
      control.add(ControlTopic.PART, head + part.text());
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof RecordTooLargeException)) {
        throw e;
      }
      String reason =
          "it has too many receivers to list in a Kafka record: see \"Messages to a wrong name\" in docs/services.md";
      control.add(ControlTopic.PART, head + ServicePart.failed(service, reason).text());
    }
  }

  /** Pins the state, and reads the service's part from it while the caller finishes the cut. */
  private Future<ServicePart> pin(long newest, List<Entry> snapshots) {
    long dump =
        snapshots.stream()
            .filter(each -> each.text().equals(ControlTopic.DUMP))
            .mapToLong(Entry::number)
            .max()
            .orElse(0);
    if (pins.size() == MAX_PINS) {
      pins.remove().pin().close();
    }
    try {
      Pin pin = Pin.take(right.database(), dump > 0);
      pins.add(new Kept(pin, dump, System.nanoTime() + PIN_TIMEOUT.toNanos()));
      return Threads.POOL.submit(() -> pin.read(service, newest));
    } catch (SQLException e) {
      return completedFuture(Pin.failed(service, e));
    }
  }

  private void release(Predicate<Kept> isOver) {
    pins.stream().filter(isOver).forEach(kept -> kept.pin().close());
    pins.removeIf(isOver);
  }

  @Override
  public void close() {
    pins.forEach(kept -> kept.pin().close());
  }
}
