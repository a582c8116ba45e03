package cutline.backup.cut;

import static java.util.Objects.requireNonNull;

import cutline.backup.concurrent.Parallel;
import cutline.backup.concurrent.Source;
import cutline.backup.debezium.SlotCopy;
import cutline.backup.files.BackupFiles;
import cutline.backup.kafka.EndOffsets;
import cutline.backup.kafka.GroupOffsets;
import cutline.backup.kafka.Kafka;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.PinnedDatabase;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** All sources of an application. After {@link #find}, they describe one instant. */
public final class Cut implements AutoCloseable {

  private final Survey survey;
  private final Queue<Session> sessions = new ConcurrentLinkedQueue<>();
  private final SortedMap<String, PinnedDatabase> databases = new ConcurrentSkipListMap<>();
  private final Map<String, SlotCopy> slots = new ConcurrentHashMap<>();
  private final EndOffsets ends;
  private final GroupOffsets groups;
  private final Brake brake;

  public Cut(Survey survey, Kafka kafka) throws BackupException, IOException, InterruptedException {
    this.survey = survey;
    ends = new EndOffsets(kafka, survey.kafka().partitions());
    groups = new GroupOffsets(kafka, survey.kafka().subscriptions());
    brake = new Brake(survey.databases());
    try {
      Parallel.each(
          survey.databases(),
          each -> {
            Database database = each.database();
            databases.put(database.name(), new PinnedDatabase(open(database), open(database)));
            if (each.outbox() instanceof Manifest.Outbox outbox) {
              slots.put(database.name(), new SlotCopy(open(database), outbox));
            }
          });
    } catch (BackupException | InterruptedException e) {
      close();
      throw e;
    }
  }

  private Session open(Database database) throws BackupException {
    Session session = Session.open(database);
    sessions.add(session);
    return session;
  }

  /** Returns a sentence that says what it took to find the cut. */
  public String find(Duration timeout) throws BackupException, IOException, InterruptedException {
    return new DoubleCollect(sources(), brake).find(timeout);
  }

  /** Finds a cut that no Debezium is ahead of, and saves the events in flight to Debezium. */
  public String findAndSaveOutboxes(Duration timeout, BackupFiles backup)
      throws BackupException, IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      String found = find(timeout);
      Set<String> ahead = new ConcurrentSkipListSet<>();
      Parallel.each(
          slots.entrySet(),
          slot -> {
            if (!slot.getValue()
                .save(database(slot.getKey()), backup.file(Manifest.outboxFile(slot.getKey())))) {
              ahead.add(slot.getKey());
            }
          });
      if (ahead.isEmpty()) {
        slots.values().forEach(SlotCopy::close);
        return found;
      }
      if (System.nanoTime() - start > timeout.toNanos()) {
        throw new BackupException(
            Kind.BUSY,
            "no cut was found, because commits to the outbox of %s were in the log but not yet visible: check its synchronous standbys, or install the brake"
                .formatted(String.join(", ", ahead)));
      }
    }
  }

  public List<Source> sources() {
    List<Source> sources = new ArrayList<>(List.of(ends, groups));
    sources.addAll(databases.values());
    return sources;
  }

  public PinnedDatabase database(String name) {
    return requireNonNull(databases.get(name));
  }

  /**
   * Returns one log position for all databases on a server, which can only be recovered as a whole.
   */
  public String lsn(String name) {
    String server = database(name).server();
    return databases.values().stream()
        .filter(each -> each.server().equals(server))
        .findFirst()
        .orElseThrow()
        .lsn();
  }

  public SortedMap<String, Manifest.Topic> topics() throws BackupException {
    return survey.kafka().topicsAt(ends.ends(), groups.offsets());
  }

  @Override
  public void close() {
    brake.close();
    sessions.forEach(Session::close);
  }
}
