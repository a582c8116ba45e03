package cutline.backup.debezium;

import cutline.backup.model.BackupException;
import cutline.backup.model.Configuration;
import cutline.backup.model.Database;
import cutline.backup.model.Manifest;
import cutline.backup.postgres.Session;
import java.util.ArrayList;
import java.util.List;

/** Finds the replication slots of a database whose changes a restore would lose. */
public final class SlotSurvey {

  private SlotSurvey() {}

  public static List<String> refusals(Database database, Configuration configuration)
      throws BackupException {
    try (Session session = Session.open(database)) {
      List<String> refusals = new ArrayList<>();
      List<String> slots =
          new ArrayList<>(
              session.texts(
                  "SELECT slot_name FROM pg_replication_slots WHERE database = current_database() AND NOT temporary"));
      slots.removeIf(configuration.outsideSlots()::contains);
      Manifest.Outbox outbox = configuration.outboxes().get(database.name());
      if (outbox != null) {
        slots.remove(outbox.slot());
        refusals.addAll(SlotCopy.refusals(session, outbox));
      }
      for (String slot : slots) {
        refusals.add(
            "has the logical replication slot %s, whose unread changes would be lost: describe its outbox in \"debezium\", or list it in \"outside\": {\"slots\": [...]}"
                .formatted(slot));
      }
      return refusals.stream().map(why -> database + " " + why).toList();
    }
  }
}
