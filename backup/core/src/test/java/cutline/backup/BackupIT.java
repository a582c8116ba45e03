package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.servers.PostgresCluster;
import cutline.services.Audit;
import cutline.services.BranchService;
import cutline.services.ServiceBank;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The one backup and restore on real servers that every build runs. */
class BackupIT {

  @Test
  void restoresAllMoneyIncludingThatInKafka(@TempDir Path directory) throws Exception {
    try (BankServers servers =
        new BankServers(Fixture.kafka(), PostgresCluster.ARCHIVED, "A", "B")) {
      ServiceBank bank = servers.bank;
      Backup backup;
      try (var _ = new BranchService(bank, "A", BankServers.CALM)) {
        try (var _ = new BranchService(bank, "B", BankServers.CALM)) {
          servers.awaitTransfers();
        }
        Fixture.until(() -> bank.audit().onlyInKafka() > 500);
        backup = Backup.take(servers.source(), directory, BackupMethod.LSN, _ -> {});
      }
      assertThat(backup.verify(Trust.SIGNED).groups()).containsExactly("branch-A", "branch-B");

      Fixture.deleteTopics("transfers-");
      for (var each : servers.servers.entrySet()) {
        each.getValue().recover(WalPositionIT.position(backup, each.getKey()).postgresql());
      }
      backup.restore(
          Configuration.parse(servers.json(PostgresCluster.SUPERUSER)), Trust.SIGNED, _ -> {});
      Audit audit = bank.audit();
      assertThat(audit.onlyInKafka()).isPositive();
      assertThat(audit.total()).isEqualTo(bank.total());
    } finally {
      Fixture.deleteTopics("transfers-");
    }
  }
}
