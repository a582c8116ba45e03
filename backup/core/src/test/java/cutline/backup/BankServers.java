package cutline.backup;

import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.servers.KafkaCluster;
import cutline.servers.PostgresCluster;
import cutline.services.BranchService;
import cutline.services.ServiceBank;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The bank of services, with a PostgreSQL server for each branch. */
final class BankServers implements AutoCloseable {

  /**
   * The delay keeps money in Kafka. Without it, cuts would favor moments with nothing in flight.
   */
  static final BranchService.Pace CALM =
      new BranchService.Pace(1, Duration.ofMillis(60), Duration.ofMillis(300));

  final SortedMap<String, PostgresCluster> servers = new TreeMap<>();
  final ServiceBank bank;

  BankServers(KafkaCluster kafka, String settings, String... branches) throws Exception {
    SortedMap<String, String> urls = new TreeMap<>();
    for (String branch : branches) {
      PostgresCluster server = new PostgresCluster(settings);
      server.create("bank");
      servers.put(branch, server);
      urls.put(branch, server.jdbcUrl("bank", PostgresCluster.OWNER));
    }
    bank = new ServiceBank(urls, kafka.address());
    bank.create();
  }

  String json(String role) {
    return json(role, Map.of());
  }

  String json(String role, Map<String, String> moreUrls) {
    Map<String, String> urls = new TreeMap<>(moreUrls);
    servers.forEach((name, server) -> urls.put(name, server.url("bank", role)));
    return Fixture.json(
        urls,
        ", 'kafka': {'bootstrap.servers': '%s'}, 'topics': ['transfers-.*']"
            .formatted(bank.kafka()));
  }

  Configuration source() throws BackupException {
    return Configuration.parse(json(PostgresCluster.BACKUP));
  }

  List<String> everywhere(String sql) throws Exception {
    List<String> values = new ArrayList<>();
    for (PostgresCluster server : servers.values()) {
      values.addAll(Fixture.sql(server.url("bank", PostgresCluster.OWNER), sql));
    }
    return values;
  }

  void awaitTransfers() {
    Fixture.until(() -> !everywhere("SELECT count(*) FROM received").contains("0"));
  }

  @Override
  public void close() throws IOException {
    for (PostgresCluster server : servers.values()) {
      server.close();
    }
  }
}
