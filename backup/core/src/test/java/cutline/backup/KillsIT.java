package cutline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.Configuration;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import cutline.services.Audit;
import cutline.services.BranchService;
import cutline.services.ServiceBank;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Kills something during each backup. {@code -Dcutline.kills} sets the number of backups. */
@Tag("long")
class KillsIT {

  private enum Victim {
    SERVICE,
    CUTLINE,
    DATABASE,
    BROKER
  }

  private final Random random = new Random(1);
  @TempDir private Path directory;

  @Test
  void aBackupIsExactOrFailsAndLeavesNothing() throws Exception {
    Fixture.requireClientPrograms();
    try (KafkaCluster kafka =
            new KafkaCluster(
                3, "broker.session.timeout.ms=4000\nbroker.heartbeat.interval.ms=500");
        BankServers servers = new BankServers(kafka, "", "A", "B");
        var _ = new BranchService(servers.bank, "B", BankServers.CALM)) {
      servers.everywhere(QuiesceScripts.install());
      for (int i = 0; i < Integer.getInteger("cutline.kills", 4); i += Victim.values().length) {
        try (Child service =
            Child.start("branch", JsonMapper.shared().writeValueAsString(servers.bank), "A")) {
          for (Victim victim :
              List.of(Victim.CUTLINE, Victim.DATABASE, Victim.BROKER, Victim.SERVICE)) {
            List<String> before = servers.everywhere("SELECT count(*) FROM received");
            Fixture.until(() ->
                !servers
                    .everywhere("SELECT count(*) FROM received")
                    .getLast()
                    .equals(before.getLast()));
            backUp(victim, servers, kafka, service);
            Fixture.until(() ->
                servers
                    .everywhere("SELECT pid FROM pg_stat_activity WHERE usename = 'backup'")
                    .isEmpty());
          }
        }
      }
    }
    List<Audit> audits = new ArrayList<>();
    for (Backup backup : Backup.list(directory)) {
      audits.add(restore(backup));
    }
    assertThat(audits).extracting(Audit::total).containsOnly(2_000_000L);
    assertThat(audits).anyMatch(audit -> audit.onlyInKafka() > 0);
  }

  private void backUp(Victim victim, BankServers servers, KafkaCluster kafka, Child service)
      throws Exception {
    int before = Backup.list(directory).size();
    PostgresCluster database = List.copyOf(servers.servers.values()).get(random.nextInt(2));
    int broker = random.nextInt(3);
    try (Child cutline = Child.start("take", servers.json(PostgresCluster.BACKUP), directory)) {
      String last = cutline.readUntil(random.nextBoolean() ? "Looking" : "Found");
      Thread.sleep(random.nextInt(random.nextBoolean() ? 10 : 300)); // Any moment must work.
      switch (victim) {
        case SERVICE -> service.close();
        case CUTLINE -> cutline.signal("KILL");
        case DATABASE -> database.kill();
        case BROKER -> kafka.kill(broker);
      }
      last = cutline.process().inputReader(UTF_8).lines().reduce(last, (_, next) -> next);
      int exitCode = cutline.process().waitFor();
      System.out.printf("%s killed: exit code %d: %s%n", victim, exitCode, last);
      if (victim != Victim.CUTLINE) { // The next backup deletes a killed one's directory.
        assertThat(exitCode).as(last).isIn(0, 2);
        assertThat(directory.toFile().list()).hasSize(exitCode == 0 ? before + 1 : before);
      }
    }
    if (victim == Victim.DATABASE) {
      database.start();
    } else if (victim == Victim.BROKER) {
      kafka.start(broker);
    }
  }

  private static Audit restore(Backup backup) throws Exception {
    Map<String, String> urls = new TreeMap<>();
    SortedMap<String, String> jdbcUrls = new TreeMap<>();
    for (String branch : backup.manifest().databases().keySet()) {
      urls.put(
          branch,
          Fixture.postgres().url(branch + backup.manifest().id(), PostgresCluster.SUPERUSER));
      jdbcUrls.put(
          branch,
          Fixture.postgres().jdbcUrl(branch + backup.manifest().id(), PostgresCluster.OWNER));
    }
    try {
      backup.restore(
          Configuration.parse(Fixture.json(urls, "," + Fixture.kafkaJson("restorer"))),
          Trust.SIGNED,
          _ -> {});
      return new ServiceBank(jdbcUrls, Fixture.kafka().address()).audit();
    } finally {
      Fixture.deleteTopics("transfers-");
    }
  }
}
