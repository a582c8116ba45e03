package cutline.backup.restore;

import cutline.backup.concurrent.Parallel;
import cutline.backup.files.RestoreJob;
import cutline.backup.kafka.Kafka;
import cutline.backup.kafka.KafkaRestore;
import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Restores a verified backup. All targets are checked before any is written to. */
public record RestoreRun(RestoreJob job) {

  public void run(Kafka kafka) throws BackupException, IOException, InterruptedException {
    Manifest manifest = job.manifest();
    Configuration target = job.target();
    if (!target.databases().keySet().equals(manifest.databases().keySet())) {
      throw BackupException.refused(
          "\"databases\" must have the same names as the backup: "
              + String.join(", ", manifest.databases().keySet()));
    }
    if (!manifest.topics().isEmpty() && target.kafka().isEmpty()) {
      throw BackupException.refused("the backup has topics, so the configuration needs \"kafka\"");
    }
    List<DatabaseRestore> databases = new ArrayList<>();
    Map<List<String>, Database> taken = new HashMap<>();
    for (Database database : target.databases().values()) {
      DatabaseRestore restore = new DatabaseRestore(job, database);
      restore.check(taken);
      databases.add(restore);
    }
    Map<DatabaseRestore, Session> servers = new HashMap<>();
    try (KafkaRestore topics = manifest.topics().isEmpty() ? null : new KafkaRestore(job, kafka)) {
      for (DatabaseRestore database : databases) {
        servers.put(database, database.connect());
      }
      if (topics != null) {
        topics.check();
        // Kafka reports the rights on a topic only once it exists, so this comes first.
        topics.prepare();
      }
      Parallel.each(servers.entrySet(), each -> each.getKey().restore(each.getValue()));
      if (topics != null) {
        topics.restore();
      }
      for (var each : servers.entrySet()) {
        each.getKey().outboxes().restore(each.getValue());
      }
    } finally {
      servers.values().forEach(Session::close);
    }
  }
}
