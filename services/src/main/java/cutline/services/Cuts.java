package cutline.services;

import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/** Waits for this service's cuts, which another instance may be making. */
final class Cuts {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final Service service;
  private final Database database;

  private volatile long newest;

  private final ReentrantLock asking = new ReentrantLock();

  Cuts(Service service, Database database) {
    this.service = service;
    this.database = database;
  }

  void seen(long snapshot) {
    newest = snapshot;
  }

  boolean contain(long snapshot) {
    return newest >= snapshot;
  }

  boolean await(long snapshot) throws Exception {
    long until = System.nanoTime() + TIMEOUT.toNanos();
    while (!contain(snapshot)) {
      asking.lock();
      try {
        if (!contain(snapshot)) {
          newest = database.transaction(ServiceRow::state).cut();
        }
      } finally {
        asking.unlock();
      }
      if (!contain(snapshot)) {
        if (System.nanoTime() - until > 0) {
          return false;
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
    return true;
  }

  /**
   * Skips a snapshot for which this service has not made its cut in time. The snapshot will be
   * incomplete. Call this method before you handle the message or request that is waiting for the
   * cut.
   */
  void skip(long snapshot) throws Exception {
    int skipped = database.transaction(connection -> ServiceRow.skipCut(connection, snapshot));
    if (skipped > 0) {
      service.log(
          System.Logger.Level.WARNING,
          "snapshot %s is incomplete: this service did not record its state in time"
              .formatted(snapshot));
    }
    // A stopped service makes no cuts, so later requests must not wait for this one again.
    newest = Math.max(newest, snapshot);
  }
}
