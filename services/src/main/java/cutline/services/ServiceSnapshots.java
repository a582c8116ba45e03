package cutline.services;

import cutline.services.Transactions.Work;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import javax.sql.DataSource;

/**
 * Takes snapshots of all services, for backups of their databases. The services keep running. A
 * service without any running instance takes part, too.
 */
public final class ServiceSnapshots implements AutoCloseable {

  /**
   * A snapshot's result, with one part for each service.
   *
   * @param number 0 if no snapshot was started, because some services can't take part. Then only
   *     these services have parts
   */
  public record Taken(long number, SortedMap<String, ServicePart> parts) {

    /** Returns one sentence for each service whose state could not be pinned. */
    public List<String> reasons() {
      return parts.values().stream()
          .filter(part -> part.reason() != null)
          .map(part -> "%s: %s".formatted(part.service(), part.reason()))
          .toList();
    }
  }

  /** A service whose database server has restarted needs more than 10 seconds to start. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(40);

  private static final Duration CUT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  private static final String LOST =
      "it has lost its newest data: run \"cutline backup accept-loss\"";

  private final Broker broker;
  private final SortedMap<String, Database> databases = new TreeMap<>();
  private final long epoch;
  private final long announced;
  private final ControlTopic control;
  private final String controlId;
  private final SortedMap<String, StandIn> standIns = new TreeMap<>();

  /**
   * Connects to Kafka and to the services' databases. If Kafka's address later leads to another
   * cluster, even briefly, create a new instance.
   *
   * @param databases each service's database. The user needs the privileges to read all tables and
   *     to update {@code cutline.service}
   * @throws IllegalStateException if a database belongs to another service or Kafka cluster, or has
   *     never been used, if only some of the databases were restored from a backup, or if the
   *     services have been restored to other databases
   */
  public ServiceSnapshots(Map<String, ?> kafka, Map<String, DataSource> databases)
      throws Exception {
    databases.forEach((name, source) -> this.databases.put(name, new Database(source)));
    List<ServiceRow.State> states = states(this.databases);
    epoch = states.getFirst().epoch();
    announced = announced(states);
    broker = Broker.patient(kafka);
    OwnCluster.require(this.databases, broker);
    requireNotReplaced(states, broker);
    controlId = broker.createControl(epoch);
    control = new ControlTopic(broker, epoch);
  }

  /**
   * Returns the states of services, which are all in the same epoch.
   *
   * @throws IllegalStateException see {@link #ServiceSnapshots}
   */
  static List<ServiceRow.State> states(SortedMap<String, Database> databases) throws Exception {
    List<ServiceRow.State> states = new ArrayList<>();
    for (Map.Entry<String, Database> each : databases.entrySet()) {
      if (each.getValue().transaction(connection -> ServiceRow.isNew(connection, each.getKey()))) {
        throw new IllegalStateException("%s has never been started".formatted(each.getKey()));
      }
      states.add(ServiceRow.state(each.getValue()));
    }
    if (states.stream().mapToLong(ServiceRow.State::epoch).distinct().count() > 1) {
      throw new IllegalStateException(
          "some databases were restored from a backup and others were not: restore them all, or see"
              + " \"If a new service is in the wrong epoch\" in docs/restore.md");
    }
    return states;
  }

  /** Throws if a later epoch has been used, unless a service is still running in this one. */
  static void requireNotReplaced(List<ServiceRow.State> states, Broker broker) throws Exception {
    if (states.stream().noneMatch(ServiceRow.State::isActive)
        && broker.newestEpoch(true) > states.getFirst().epoch()) {
      throw new IllegalStateException(
          "the services have been restored to other databases, so connect to those. If you have"
              + " returned to these databases, see \"If you give up a restore\" in docs/restore.md");
    }
  }

  static long announced(List<ServiceRow.State> states) {
    return states.stream().mapToLong(ServiceRow.State::announced).max().orElse(0);
  }

  /** Returns how many times the services have been restored from backups, plus 1. */
  public long epoch() {
    return epoch;
  }

  /** Returns a number that no earlier snapshot in this epoch exceeds. */
  public long newest() {
    return Math.max(announced, control.end());
  }

  /** Returns the names of all services ever started in this epoch. */
  public Set<String> services() throws Exception {
    return broker.services(epoch);
  }

  /**
   * Takes a snapshot of all services.
   *
   * @param asDumps whether to export the states for {@code pg_dump --snapshot}, which must start
   *     within a minute. If false, the snapshot only consists of positions in the databases' logs
   */
  public Taken take(boolean asDumps) throws Exception {
    closeStandIns();
    long startUntil = System.nanoTime() + START_TIMEOUT.toNanos();
    databases.forEach(
        (name, each) -> standIns.put(name, new StandIn(name, each, broker, controlId)));
    SortedMap<String, ServicePart> parts = new TreeMap<>();
    try {
      for (Map.Entry<String, StandIn> each : standIns.entrySet()) {
        String reason = each.getValue().await(startUntil);
        if (reason != null) {
          parts.put(each.getKey(), ServicePart.failed(each.getKey(), reason));
        }
      }
      if (!parts.isEmpty()) {
        return new Taken(0, parts);
      }
      String kind = asDumps ? ControlTopic.DUMP : ControlTopic.LSN;
      long number = control.add(ControlTopic.SNAPSHOT, kind);
      control.seekAfter(number);
      control.end(); // Connects to Kafka, which may be slow, before the services' time starts.
      long until = System.nanoTime() + CUT_TIMEOUT.toNanos();
      while (parts.size() < databases.size() && System.nanoTime() - until < 0) {
        Thread.sleep(POLL_INTERVAL); // A poll that waits would hang if the clock is set back.
        for (ControlTopic.Entry entry : control.read(Duration.ZERO)) {
          String[] text = entry.text().split("\n", 2);
          String[] head = text[0].split(" ", -1);
          if (entry.kind().equals(ControlTopic.PART)
              && head[0].equals("" + number)
              && databases.containsKey(head[1])) {
            parts.putIfAbsent(head[1], ServicePart.of(head[1], text[1]));
          }
        }
      }
      databases.keySet().forEach(service -> parts.putIfAbsent(service, ServicePart.late(service)));
      if (parts.values().stream().allMatch(part -> part.reason() == null)) {
        refuseOutdated(number, parts, asDumps);
      }
      return new Taken(number, parts);
    } finally {
      standIns.values().forEach(StandIn::release);
    }
  }

  /**
   * Refuses the parts of services that don't know all messages that others have received. If a loss
   * has just been accepted, the databases no longer show it, although the pinned states may.
   */
  private void refuseOutdated(long number, Map<String, ServicePart> parts, boolean asDumps)
      throws Exception {
    Map<String, ServicePart> saved = new TreeMap<>(parts);
    if (!asDumps) { // A position in the log may include commits that were not visible at the cut.
      for (Map.Entry<String, Database> each : databases.entrySet()) {
        Work<ServicePart> now = own -> ServicePart.read(own, each.getKey(), null, "", 0);
        saved.put(each.getKey(), each.getValue().transaction(now));
      }
    }
    Map<String, Future<Boolean>> checks = new TreeMap<>();
    databases.forEach((sender, database) -> {
      Map<ChannelName, Received.Position> handled = ServicePart.unconfirmed(sender, saved);
      long accepted = Objects.requireNonNull(standIns.get(sender)).accepted();
      Work<Boolean> isCurrent =
          connection -> {
            boolean isComplete = Forgotten.unknown(connection, handled).isEmpty();
            ServiceRow.State state = ServiceRow.state(connection);
            return isComplete && state.accepted() == accepted && state.cut() >= number;
          };
      checks.put(sender, Threads.POOL.submit(() -> database.transaction(isCurrent)));
    });
    try {
      for (Map.Entry<String, Future<Boolean>> check : checks.entrySet()) {
        if (!check.getValue().get()) {
          parts.put(check.getKey(), ServicePart.failed(check.getKey(), LOST));
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  /**
   * Tells all services that a snapshot's exported states are no longer needed. If {@code
   * isComplete} is true, {@link Service#status} reports the snapshot as the last backup.
   */
  public void end(long number, boolean isComplete) throws Exception {
    closeStandIns();
    control.add(isComplete ? ControlTopic.COMPLETE : ControlTopic.ABORTED, "" + number);
  }

  private void closeStandIns() {
    standIns.values().forEach(StandIn::close);
    standIns.clear();
  }

  @Override
  public void close() {
    closeStandIns();
    control.close();
  }
}
