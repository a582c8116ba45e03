package cutline.services;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.sql.DataSource;

/**
 * Makes the service's cuts, which record the state of its database for each snapshot. This class
 * runs on the thread that sends the service's messages, so that no message gets a number during a
 * cut.
 */
final class Cutter implements AutoCloseable {

  /** How long the database's state is kept for a dump, which must start within this time. */
  private static final Duration PIN_TIMEOUT = Duration.ofSeconds(60);

  /**
   * If a cut covers more snapshots than this, the service reports only on the newest ones, because
   * the older ones have already ended.
   */
  private static final int MAX_PARTS = 10;

  /** The limit is low, because each pin occupies a database connection. */
  private static final int MAX_PINS = 2;

  private record Kept(Pin pin, long snapshot, long until) {}

  private final String service;
  private final DataSource source;
  private final Database database;
  private final RelayRight right;
  private final ControlTopic control;
  private final Queue<Kept> pins = new ArrayDeque<>();

  Cutter(String service, DataSource source, RelayRight right, ControlTopic control) {
    this.service = service;
    this.source = source;
    this.database = new Database(source);
    this.right = right;
    this.control = control;
  }

  long cutIfStarted(List<ControlTopic.Entry> entries) throws Exception {
    long now = System.nanoTime();
    while (pins.size() > MAX_PINS) {
      pins.remove().pin().close();
    }
    release(kept -> kept.until() - now < 0);
    List<ControlTopic.Entry> snapshots =
        entries.stream().filter(entry -> entry.kind().equals(ControlTopic.SNAPSHOT)).toList();
    // Messages from a new service carry the number of its join entry, so joins require a cut, too.
    long newest =
        entries.stream()
            .filter(entry ->
                entry.kind().equals(ControlTopic.SNAPSHOT)
                    || entry.kind().equals(ControlTopic.JOIN))
            .mapToLong(ControlTopic.Entry::number)
            .max()
            .orElse(0);
    if (newest > 0) {
      cut(newest, snapshots);
    }
    for (ControlTopic.Entry entry : entries) {
      boolean isComplete = entry.kind().equals(ControlTopic.COMPLETE);
      if (isComplete || entry.kind().equals(ControlTopic.ABORTED)) {
        release(kept -> entry.text().equals("" + kept.snapshot()));
      }
      if (isComplete) {
        database.transaction(connection -> ServiceRow.setBackedUp(connection, entry.atMillis()));
      }
    }
    return newest;
  }

  /**
   * Makes one cut for all the given snapshots. Pins the state only for the newest snapshot of each
   * kind.
   */
  void cut(long newest, List<ControlTopic.Entry> snapshots) throws Exception {
    database.transaction(connection -> {
      right.keep(connection);
      return ServiceRow.announce(connection, newest);
    });
    Map<String, Long> kinds = new HashMap<>();
    snapshots.forEach(snapshot -> kinds.put(snapshot.text(), snapshot.number()));
    Map<String, Supplier<ServicePart>> pinned = new HashMap<>();
    kinds.forEach((kind, last) -> pinned.put(kind, pin(last, kind)));
    // Snapshots up to the number `before` have been skipped by an instance that waited too long for
    // this cut.
    long before =
        database.transaction(connection -> {
          long cut = right.keep(connection).cut();
          ServiceRow.cut(connection, newest, newest);
          return cut;
        });
    Map<String, ServicePart> parts = new HashMap<>();
    pinned.forEach((kind, part) -> parts.put(kind, part.get()));
    release(kept -> kept.pin().exported() == null);
    for (ControlTopic.Entry snapshot :
        snapshots.subList(Math.max(0, snapshots.size() - MAX_PARTS), snapshots.size())) {
      ServicePart part =
          snapshot.number() > before
              ? Objects.requireNonNull(parts.get(snapshot.text()))
              : ServicePart.failed(service, "it did not record its state in time");
      control.add(
          ControlTopic.PART, "%s %s\n%s".formatted(snapshot.number(), service, part.text()));
    }
    if (newest <= before) {
      control.fillUpTo(before);
    }
  }

  /** Pins the state, and returns a function that reads the service's part from it. */
  private Supplier<ServicePart> pin(long snapshot, String kind) {
    try {
      Pin pin = Pin.take(source, kind.equals(ControlTopic.DUMP));
      pins.add(new Kept(pin, snapshot, System.nanoTime() + PIN_TIMEOUT.toNanos()));
      return () -> part(pin);
    } catch (SQLException e) {
      return () -> failed(e);
    }
  }

  private ServicePart part(Pin pin) {
    try {
      return pin.part(service);
    } catch (SQLException e) {
      return failed(e);
    }
  }

  private ServicePart failed(SQLException e) {
    String first = ("" + e.getMessage()).lines().findFirst().orElse("");
    return ServicePart.failed(service, "the state of the database could not be pinned: " + first);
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
