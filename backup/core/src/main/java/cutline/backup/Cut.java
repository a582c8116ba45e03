package cutline.backup;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/** All sources of an application. After {@link #find}, they describe one instant. */
final class Cut implements AutoCloseable {

  private final Survey survey;
  private final Queue<Session> sessions = new ConcurrentLinkedQueue<>();
  private final SortedMap<String, PinnedDatabase> databases = new ConcurrentSkipListMap<>();
  private final EndOffsets ends;
  private final GroupOffsets groups;
  private final Brake brake;

  Cut(Survey survey, Kafka kafka) throws BackupException, IOException, InterruptedException {
    this.survey = survey;
    ends = new EndOffsets(kafka, survey.kafka().partitions());
    groups = new GroupOffsets(kafka, survey.kafka().subscriptions());
    brake = new Brake(survey.databases());
    try {
      Parallel.each(
          survey.databases(),
          each ->
              databases.put(
                  each.database().name(),
                  new PinnedDatabase(open(each.database()), open(each.database()))));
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
  String find(Duration timeout) throws BackupException, IOException, InterruptedException {
    return new DoubleCollect(sources(), brake).find(timeout);
  }

  List<DoubleCollect.Source> sources() {
    List<DoubleCollect.Source> sources = new ArrayList<>(List.of(ends, groups));
    sources.addAll(databases.values());
    return sources;
  }

  PinnedDatabase database(String name) {
    return requireNonNull(databases.get(name));
  }

  /**
   * Returns one log position for all databases on a server, which can only be recovered as a whole.
   */
  String lsn(String name) {
    String server = database(name).server();
    return databases.values().stream()
        .filter(each -> each.server().equals(server))
        .findFirst()
        .orElseThrow()
        .lsn();
  }

  SortedMap<String, Manifest.Topic> topics() throws BackupException {
    return survey.kafka().topicsAt(ends.ends(), groups.offsets());
  }

  @Override
  public void close() {
    brake.close();
    sessions.forEach(Session::close);
  }
}
