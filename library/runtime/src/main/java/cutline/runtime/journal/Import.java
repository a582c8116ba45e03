package cutline.runtime.journal;

import cutline.runtime.ReservedMaps;
import cutline.runtime.saved.Making;
import cutline.runtime.store.Store;
import cutline.runtime.store.UncheckedStoreException;
import cutline.runtime.wire.SavedRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds entries of the {@link ReservedMaps} to the journal. They come from a saved snapshot's {@link
 * Export}, or from the keyed state, where version 0.2.0 kept them.
 */
final class Import {

  private static final int BATCH_ENTRIES = 4_096;
  private static final int BATCH_BYTES = 4 << 20;

  private record Forgotten(String map, String service, String id, SavedRequest saved) {

    /** Two systems use the same numbers, so the new one depends on the id, too. */
    long number() {
      return 1 + Math.floorMod(Ids.number(id) - 1 + saved.getMaking(), Ids.MAX_NUMBER);
    }
  }

  private final Timeline timeline;
  private final Replies replies;
  private final Makings makings;
  private final Runnable commit;

  private final List<Replies.Reply> newReplies = new ArrayList<>();
  private final List<Forgotten> newForgotten = new ArrayList<>();
  private long bytes;

  /** {@code commit} runs after each batch. */
  Import(Timeline timeline, Replies replies, Makings makings, Runnable commit) {
    this.timeline = timeline;
    this.replies = replies;
    this.makings = makings;
    this.commit = commit;
  }

  /** Adds an entry, whose key starts with the name of its map. */
  void add(String entry, byte[] value) {
    String[] parts = entry.split(" ", -1);
    SavedRequest saved = OpenRequests.decode(entry, value);
    if (parts.length == 2 && parts[0].equals(ReservedMaps.REPLIES)) {
      newReplies.add(
          new Replies.Reply(parts[1], saved.getHash(), saved.getMessage(), saved.getEndedAt()));
    } else if (parts.length == 3
        && ReservedMaps.JOURNAL.contains(parts[0])
        && Ids.isValid(parts[2])) {
      newForgotten.add(new Forgotten(parts[0], parts[1], parts[2], saved));
    } else {
      throw new UncheckedStoreException(
          new Store.StoreException("the request '" + entry + "' is corrupt"));
    }
    bytes += value.length;
    if (bytes >= BATCH_BYTES || newReplies.size() + newForgotten.size() == BATCH_ENTRIES) {
      flush();
    }
  }

  /** Commits the entries that have been added. */
  void flush() {
    replies.addAll(newReplies);
    makings.table().fetch(newForgotten.stream().map(Forgotten::number).toList());
    newForgotten.forEach(each -> makings.change(freeNumber(each), row -> merge(row, each)));
    newReplies.clear();
    newForgotten.clear();
    bytes = 0;
    commit.run();
  }

  private long freeNumber(Forgotten entry) {
    long number = entry.number();
    while (!List.of("", entry.id()).contains(makings.table().get(number).getId())) {
      number = number % Ids.MAX_NUMBER + 1;
    }
    return number;
  }

  private Making.Builder merge(Making.Builder row, Forgotten entry) {
    SavedRequest saved = entry.saved();
    row.setService(entry.service()).setId(entry.id()).setTime(saved.getMadeAt());
    if (!timeline.known().hasAny(row.getImportedList())) {
      row.addImported(timeline.position());
    }
    return switch (entry.map()) {
      case ReservedMaps.ANSWERS -> row.setAnswer(saved.getMessage());
      case ReservedMaps.SETTLEMENTS ->
          row.addSettlements(makings.settlement(saved.getMessage(), saved.getEndedAt()));
      default -> row.setMessage(saved.getMessage());
    };
  }
}
