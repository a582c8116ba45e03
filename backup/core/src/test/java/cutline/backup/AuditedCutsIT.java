package cutline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.concurrent.Source;
import cutline.backup.cut.Cut;
import cutline.backup.cut.DoubleCollect;
import cutline.backup.cut.Preflight;
import cutline.backup.cut.Quiescer;
import cutline.backup.files.BackupFiles;
import cutline.backup.files.Spool;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.RecordFile;
import cutline.backup.kafka.SavedRecord;
import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Manifest;
import cutline.services.Audit;
import cutline.services.BranchService;
import cutline.services.Transfer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the money in many cuts of a running bank. {@code -Dcutline.cuts} sets their number. */
@Tag("long")
class AuditedCutsIT {

  private static final int CUTS = Integer.getInteger("cutline.cuts", 20);
  private static final BranchService.Pace BUSY =
      new BranchService.Pace(2, Duration.ofMillis(10), Duration.ofMillis(100));
  private static final BranchService.Pace STEADY =
      new BranchService.Pace(1, Duration.ofMillis(30), Duration.ofMillis(100));

  @AutoClose private static BankServers servers;
  @TempDir private Path directory;

  /** Delays some first readings, as a slow network does, so that the second reading matters. */
  private record Stalling(Source source, boolean readsAgain) implements Source {
    @Override
    public void read() throws BackupException, IOException, InterruptedException {
      if (ThreadLocalRandom.current().nextInt(20) == 0) {
        Thread.sleep(40);
      }
      source.read();
    }

    @Override
    public Set<String> readAgain() throws BackupException, InterruptedException {
      return readsAgain ? source.readAgain() : Set.of();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    servers = new BankServers(Fixture.kafka(), "", "A", "B", "C");
  }

  @AfterAll
  static void deleteTopics() throws Exception {
    Fixture.deleteTopics("transfers-");
  }

  @ParameterizedTest(name = "quiesced: {0}")
  @ValueSource(booleans = {false, true})
  void everyCutHasAllTheMoney(boolean isQuiesced) throws Exception {
    List<Audit> audits = audits(isQuiesced, true, CUTS);
    long inKafka = audits.stream().filter(audit -> audit.onlyInKafka() > 0).count();
    System.out.printf(
        "quiescer %b: %d cuts, %d distinct, %d with money only in Kafka%n",
        isQuiesced, audits.size(), Set.copyOf(audits).size(), inKafka);
    assertThat(audits).extracting(Audit::total).containsOnly(servers.bank.total());
    assertThat(inKafka).isGreaterThanOrEqualTo(CUTS / 10);
  }

  @Test
  void withoutTheSecondReadingMoneyIsLostOrCreated() throws Exception {
    List<Audit> audits = audits(false, false, 1_000);
    System.out.printf("without the second reading: cut %d is wrong%n", audits.size());
    assertThat(audits.getLast().total()).isNotEqualTo(servers.bank.total());
  }

  /** Stops at the first wrong cut. */
  private List<Audit> audits(boolean isQuiesced, boolean readsAgain, int count) throws Exception {
    servers.everywhere(isQuiesced ? QuiesceScripts.install() : QuiesceScripts.remove());
    List<Audit> audits = new ArrayList<>();
    try (Kafka kafka = new Kafka(servers.source());
        var _ = servers.bank.start(isQuiesced ? BUSY : STEADY)) {
      servers.awaitTransfers();
      Preflight preflight = Preflight.of(servers.source(), kafka, BackupMethod.LSN);
      Quiescer quiescer = new Quiescer(preflight.databases());
      try (Cut cut = new Cut(preflight, kafka, Spool.in(new BackupFiles(directory)))) {
        var sources =
            cut.sources().stream().<Source>map(source -> new Stalling(source, readsAgain)).toList();
        do {
          DoubleCollect collect = new DoubleCollect(sources, cut.middleReadings(), quiescer);
          if (isQuiesced) { // Otherwise, many cuts would be found before quiescing starts.
            Fixture.until(collect::attemptQuiesced);
          } else {
            collect.find(Fixture.TIMEOUT);
          }
          audits.add(audit(cut));
        } while (audits.size() < count && audits.getLast().total() == servers.bank.total());
      } finally {
        quiescer.close();
      }
    }
    return audits;
  }

  private Audit audit(Cut cut) throws Exception {
    Path file = directory.resolve(Manifest.RECORDS_FILE);
    cut.saveRecords();
    List<Transfer> unread = new ArrayList<>();
    try (RecordFile records = new RecordFile(file)) {
      for (SavedRecord record = records.next(); record != null; record = records.next()) {
        unread.add(
            new Transfer(
                new String(record.key(), UTF_8),
                Long.parseLong(new String(record.value(), UTF_8))));
      }
    }
    Map<String, Connection> pinned = new TreeMap<>();
    servers
        .servers
        .keySet()
        .forEach(name -> pinned.put(name, cut.database(name).session().connection()));
    return Audit.of(pinned, unread);
  }
}
