package cutline.backup.debezium;

import static java.util.Objects.requireNonNull;

import cutline.backup.files.RestoreJob;
import cutline.backup.model.BackupException;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Session;
import cutline.backup.text.Words;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Restores what was in flight between one database and Debezium. */
public record OutboxRestore(RestoreJob job, Database database) {

  private Manifest.Database saved() {
    return requireNonNull(job.manifest().databases().get(database.name()));
  }

  /** Returns an SQL expression for the oid of each table that a replay writes to. */
  public List<String> tableOids() {
    return saved().debezium() instanceof Manifest.Outbox outbox
        ? List.of(OutboxTable.oid(outbox))
        : List.of();
  }

  /**
   * Throws unless the events can be replayed.
   *
   * @param isRestored whether an earlier run may have created the slot
   * @param taken the databases and slots that this restore is going to create, with their servers
   */
  public void check(Session server, boolean isRestored, Map<List<String>, Database> taken)
      throws BackupException {
    String identity = server.text(Session.SERVER);
    if (saved().debezium() instanceof Manifest.Outbox outbox) {
      if (taken.put(List.of(identity, "slot", replay(outbox).outbox().slot()), database)
          instanceof Database same) {
        throw database.refused(
            "needs the same slot as %s: choose another \"slot\" for this restore and its connector"
                .formatted(same));
      }
      replay(outbox).check(server, isRestored);
    }
  }

  /** The target may choose another name for the slot. */
  private OutboxReplay replay(Manifest.Outbox outbox) {
    String slot = job.target().outboxes().getOrDefault(database.name(), outbox).slot();
    return new OutboxReplay(
        database, new Manifest.Outbox(outbox.table(), slot, outbox.publication()));
  }

  /**
   * Call this after all dumps are restored, because a new slot waits for its server's transactions.
   */
  public void restore(Session server) throws BackupException, IOException {
    if (saved().debezium() instanceof Manifest.Outbox outbox) {
      OutboxReplay replay = replay(outbox);
      long events = replay.run(server, job.backup().file(Manifest.outboxFile(database.name())));
      job.progress()
          .accept(
              "Replayed %s into the slot %s of %s. Create its connector under a new name, with snapshot.mode=no_data."
                  .formatted(Words.count(events, "event"), replay.outbox().slot(), database));
    }
  }
}
