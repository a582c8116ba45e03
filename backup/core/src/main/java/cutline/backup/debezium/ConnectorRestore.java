package cutline.backup.debezium;

import static java.util.Objects.requireNonNull;

import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.ConnectOptions;
import cutline.backup.model.Database;
import cutline.backup.postgres.Session;
import cutline.backup.postgres.Sql;
import cutline.backup.text.Words;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Restores one connector: creates its slot, replays its events, creates it, and sees the events
 * arrive. If the connector already exists, a repeated run takes only the last step.
 */
final class ConnectorRestore {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  private final RestoreJob job;
  private final Connect connect;
  private final ConnectorPlan plan;
  private final Database database;
  private final String slot;
  private final EventIds events;
  private @Nullable ConnectorRole role;

  /** The connector in Kafka Connect; {@code null} if there is none yet. */
  private @Nullable Connector deployed;

  /** The topics that {@link #deployed} had written to when it was checked. */
  private Set<String> topics = Set.of();

  ConnectorRestore(
      RestoreJob job, Connect connect, ConnectorPlan plan, Database database, EventIds events) {
    this.job = job;
    this.connect = connect;
    this.plan = plan;
    this.database = database;
    slot = plan.connector().slot();
    this.events = events;
  }

  ConnectorPlan plan() {
    return plan;
  }

  Optional<Connector> deployed() {
    return Optional.ofNullable(deployed);
  }

  /** If the database {@code isRestored}, an earlier run may have created the slot and connector. */
  void check(Session server, boolean isRestored) throws BackupException, InterruptedException {
    Optional<Slots.Slot> existing = new Slots(server).find(slot);
    boolean isOwnSlot =
        isRestored && existing.filter(each -> each.dbname().equals(database.dbname())).isPresent();
    for (Connector other : connect.connectors()) {
      if (other.isDebezium() && plan.isReplacedBy(other)) {
        adopt(other, isOwnSlot);
      }
    }
    if (existing.isPresent() && !isOwnSlot) {
      throw database.refused(
          "can't get the slot %1$s, which exists in %2$s: run SELECT pg_drop_replication_slot('%1$s'), or give connector %3$s another slot.name in \"settings\""
              .formatted(slot, existing.get().dbname(), plan.saved().name()));
    }
    if (deployed == null && existing.filter(Slots.Slot::isActive).isPresent()) {
      throw database.refused(
          "can't get the slot %s, which is in use: delete the connector that reads it, and wait until it has stopped"
              .formatted(slot));
    }
    if (deployed != null) {
      topics = eventTopics(deployed);
    }
    role = new ConnectorRole(plan.connector(), server);
  }

  /** Returns whether the check has passed, and this run is going to replay the record's event. */
  boolean willReplay(ConsumerRecord<?, ?> record) {
    return role != null && deployed == null && events.contains(record);
  }

  boolean hasPublished(ConsumerRecord<?, ?> record) {
    return topics.contains(record.topic())
        && (events.contains(record) || events.mayBeHeartbeat(record));
  }

  void setPassword(Session server) throws BackupException {
    requireNonNull(role).setPassword(server, job.progress());
  }

  private void adopt(Connector other, boolean isOwnSlot)
      throws BackupException, InterruptedException {
    if (!isOwnSlot || deployed != null) {
      throw BackupException.refused(
          "%s already exists, and would skip the replayed events: delete it %s"
              .formatted(other, connect.howToDelete(other)));
    }
    Optional<String> reason = plan.reasonToSkip(other);
    if (reason.isPresent()) {
      throw skips(other, reason.get());
    }
    deployed = other;
  }

  /** A later run fences this one by ending {@code server} and the sessions of {@code writer}. */
  void replay(Session server, Database writer) throws BackupException, IOException {
    try (Session session = Session.open(writer)) {
      server.execute("SELECT"); // Throws if this run was fenced before the new session existed.

      requireNonNull(role).createIfMissing(server, job.progress());
      requirePublication(session);
      new Slots(session).recreate(slot, plan.saved().plugin(), plan.connector().hasFailoverSlot());
      OutboxReplay.run(session, job.backup(), plan.saved());
    }
    job.progress()
        .accept(
            "Replayed %s into the slot %s of %s."
                .formatted(Words.count(plan.saved().events(), "event"), slot, database));
  }

  /** A publication that is created after an event can't publish it. */
  private void requirePublication(Session session) throws BackupException {
    String name = plan.connector().publication();
    if (plan.saved().plugin().equals(PgOutput.PLUGIN)
        && !session.is("true FROM pg_publication WHERE pubname = " + Sql.literal(name))) {
      throw database.refused(
          "lacks the publication %s: create it for the tables %s, and restore again"
              .formatted(name, plan.saved().outboxes()));
    }
  }

  void create() throws BackupException, InterruptedException {
    Connector connector = plan.connector();
    Optional<String> rejection = connect.create(connector);
    if (rejection.isPresent()) {
      throw BackupException.refused(
          "Kafka Connect rejects connector %s (%s): make sure that its role can log in at %s, or correct its \"settings\" in \"connect\", and restore again"
              .formatted(plan.saved().name(), rejection.get(), connector.address()));
    }
    deployed = connector;
    job.progress()
        .accept(
            "Created %s, with snapshot.mode=%s.".formatted(connector, connector.snapshotMode()));
  }

  /**
   * Returns when the connector reads its slot, and the replayed events are in Kafka.
   *
   * @return a note if events are missing, and the user has accepted that
   */
  Optional<String> awaitEvents(EventSearch search, ConnectOptions options)
      throws BackupException, InterruptedException {
    Connector connector = requireNonNull(deployed);
    try (Session session = Session.open(database)) {
      requireNoOldOffsets(connector, session);
      follow(connector, session, search);
      if (!isReading(connector, session)) {
        throw notReading(connector);
      }
    }
    long total = plan.saved().events();
    if (events.missing() == 0) {
      job.progress()
          .accept(
              "Connector %s is running, and has published its %s."
                  .formatted(connector.name(), Words.count(total, "replayed event")));
      return Optional.empty();
    }
    String skipped = "%s has skipped %s".formatted(connector, events.describeMissing(total));
    if (events.missing()
        > options.acceptMissing().getOrDefault(plan.connector().originalName(), 0L)) {
      throw new BackupException(Kind.SERVER, skipped + ", or is stuck: " + remedy(connector));
    }
    return Optional.of(skipped);
  }

  /** Returns when the connector is done, or has made no progress within the timeout. */
  private void follow(Connector connector, Session session, EventSearch search)
      throws BackupException, InterruptedException {
    long lastProgress = System.nanoTime();
    while (System.nanoTime() - lastProgress < job.target().timeout().toNanos()) {
      long missingBefore = events.missing();
      search.look(events, eventTopics(connector));
      if (isReading(connector, session) && events.missing() == 0) {
        return;
      }
      if (events.missing() < missingBefore) {
        lastProgress = System.nanoTime();
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private Set<String> eventTopics(Connector connector)
      throws BackupException, InterruptedException {
    Set<String> topics =
        new HashSet<>(connect.topics(connector).orElse(job.manifest().topics().keySet()));
    topics.removeAll(connector.housekeepingTopics(plan.saved().heartbeatTables()));
    return topics;
  }

  /** Even without replayed events, such a connector would skip the application's next ones. */
  private void requireNoOldOffsets(Connector connector, Session session)
      throws BackupException, InterruptedException {
    OptionalLong position = connect.position(connector);
    if (position.isPresent()
        && session.is("pg_current_wal_insert_lsn() - '0/0'::pg_lsn < " + position.getAsLong())) {
      throw skips(connector, "Kafka Connect has offsets from another server for its name");
    }
  }

  private boolean isReading(Connector connector, Session session)
      throws BackupException, InterruptedException {
    Connect.Status status = connect.status(connector);
    if (status.failure().isPresent()) {
      throw new BackupException(
          Kind.SERVER,
          "%s has failed (%s): correct that, %s"
              .formatted(connector, status.failure().get(), startOver(connector)));
    }
    return status.isRunning()
        && new Slots(session).find(slot).filter(Slots.Slot::isActive).isPresent();
  }

  private BackupException skips(Connector connector, String reason)
      throws BackupException, InterruptedException {
    return BackupException.refused(
        "%s skips the replayed events, because %s: %s"
            .formatted(connector, reason, startOver(connector)));
  }

  private BackupException notReading(Connector connector) {
    return new BackupException(
        Kind.SERVER,
        "%s isn't reading the slot %s of %s: see its status and the worker's log, and restore again to keep waiting"
            .formatted(connector, slot, database));
  }

  private String remedy(Connector connector) throws BackupException, InterruptedException {
    String remedy =
        "restore again to keep waiting. If that number stays, see the worker's log, "
            + startOver(connector);
    if (connector.lossySettings().isEmpty()) {
      return remedy;
    }
    return remedy
        + ". But if %s drops these events or their ids on purpose, add \"acceptMissing\": {\"%s\": %d} to \"connect\" instead"
            .formatted(
                String.join(" or ", connector.lossySettings()),
                plan.connector().originalName(),
                events.missing());
  }

  private String startOver(Connector connector) throws BackupException, InterruptedException {
    return "delete the connector %s, and restore again to replay the events. If it has published anything, first delete the restored topics that it wrote to, and the other restored connectors, too"
        .formatted(connect.howToDelete(connector));
  }
}
