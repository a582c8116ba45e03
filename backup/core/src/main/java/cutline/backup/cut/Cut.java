package cutline.backup.cut;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;

import cutline.backup.concurrent.MiddleReading;
import cutline.backup.concurrent.Parallel;
import cutline.backup.concurrent.Source;
import cutline.backup.debezium.SlotCopy;
import cutline.backup.files.Spool;
import cutline.backup.kafka.EndOffsets;
import cutline.backup.kafka.GroupOffsets;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.RecordCopy;
import cutline.backup.kafka.SavedRanges;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupException.Kind;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.model.SavedConnector;
import cutline.backup.postgres.DatabasePreflight;
import cutline.backup.postgres.PinnedDatabase;
import cutline.backup.postgres.PinnedServer;
import cutline.backup.postgres.ServerPreflight;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;

/** All sources of an application. After {@link #find}, they describe one instant. */
public final class Cut implements AutoCloseable {

  private final Preflight preflight;
  private final Spool spool;
  private final Queue<Session> sessions = new ConcurrentLinkedQueue<>();
  private final SortedMap<String, PinnedDatabase> databases = new ConcurrentSkipListMap<>();

  /** The server of each database, by the database's name. */
  private final SortedMap<String, PinnedServer> servers = new ConcurrentSkipListMap<>();

  private final SortedMap<String, SlotCopy> slots = new ConcurrentSkipListMap<>();
  private final EndOffsets ends;
  private final GroupOffsets groups;
  private final RecordCopy records;
  private final Quiescer quiescer;

  /** Copies the compacted topics as they are now, which may take long, and then connects. */
  public Cut(Preflight preflight, Kafka kafka, Spool spool)
      throws BackupException, IOException, InterruptedException {
    this.preflight = preflight;
    this.spool = spool;
    ends = new EndOffsets(kafka, preflight.kafka().partitions());
    groups = new GroupOffsets(kafka, preflight.kafka().subscriptions());
    records = new RecordCopy(kafka, preflight.kafka(), ends, spool);
    quiescer = new Quiescer(preflight.databases());
    try {
      records.copyAhead();
      Parallel.each(preflight.servers(), this::connect);
      for (SavedConnector each : preflight.debezium().connectors()) {
        slots.put(
            each.name(), new SlotCopy(each, database(each.database()), server(each.database())));
      }
    } catch (BackupException | IOException | InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void connect(ServerPreflight server) throws BackupException {
    List<Database> all = server.databases().stream().map(DatabasePreflight::database).toList();
    for (Database each : all) {
      databases.put(each.name(), new PinnedDatabase(open(each)));
    }
    PinnedServer pinned =
        new PinnedServer(
            all.stream().map(each -> database(each.name())).toList(), open(all.getFirst()));
    all.forEach(each -> servers.put(each.name(), pinned));
  }

  private Session open(Database database) throws BackupException {
    Session session = Session.open(database);
    sessions.add(session);
    return session;
  }

  /**
   * Finds a cut that no connector is ahead of, and saves the events in flight to the connectors.
   * Call this once: it closes the sessions that only the search needs.
   *
   * @return a sentence that says what it took to find the cut
   */
  public String find(Duration timeout) throws BackupException, IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      String found = new DoubleCollect(sources(), middleReadings(), quiescer).find(timeout);
      Set<String> ahead = new ConcurrentSkipListSet<>();
      Parallel.each( // The slots of one database share its session.
          slots.values().stream().collect(groupingBy(slot -> slot.saved().database())).values(),
          ofDatabase -> {
            for (SlotCopy slot : ofDatabase) {
              if (!slot.save(spool)) {
                ahead.add(slot.saved().database());
              }
            }
          });
      if (ahead.isEmpty()) {
        for (SlotCopy slot : slots.values()) {
          slot.drop();
        }
        quiescer.close();
        servers.values().forEach(server -> server.probe().close());
        return found;
      }
      if (System.nanoTime() - start > timeout.toNanos()) {
        throw new BackupException(
            Kind.BUSY,
            "no cut was found, because commits to the outbox of %s were in the WAL but not yet visible: check its synchronous standbys, or install the quiesce triggers"
                .formatted(String.join(", ", ahead)));
      }
    }
  }

  public List<Source> sources() {
    List<Source> sources = new ArrayList<>(List.of(ends));
    sources.addAll(new LinkedHashSet<>(servers.values()));
    return sources;
  }

  public List<MiddleReading> middleReadings() {
    return List.of(groups, records);
  }

  public PinnedDatabase database(String name) {
    return requireNonNull(databases.get(name));
  }

  public PinnedServer server(String database) {
    return requireNonNull(servers.get(database));
  }

  public List<SavedConnector> connectors() {
    return slots.values().stream().map(SlotCopy::saved).toList();
  }

  /** Returns what {@link #saveRecords} would save. The numbers of records are upper bounds. */
  public SortedMap<String, Manifest.Topic> topics() throws BackupException {
    return records.counted(
        new SavedRanges(preflight.kafka(), records.starts(), ends, groups).topics());
  }

  public SortedMap<String, Manifest.Topic> saveRecords() throws BackupException, IOException {
    return records.save(topics());
  }

  @Override
  public void close() {
    quiescer.close();
    sessions.forEach(Session::close);
    records.close();
  }
}
