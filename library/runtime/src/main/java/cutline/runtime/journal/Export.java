package cutline.runtime.journal;

import com.google.protobuf.ByteString;
import cutline.runtime.ReservedMaps;
import cutline.runtime.saved.KeptReply;
import cutline.runtime.saved.Making;
import cutline.runtime.saved.Settlement;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import cutline.runtime.wire.SavedRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads what a new system must inherit from a snapshot's state: the replies that it knows, and the
 * requests that it lists or has settled. {@link Import} is the counterpart.
 *
 * <p>They travel as pieces of the {@link ReservedMaps}, after the snapshot's keyed state. A cursor
 * contains the snapshot's tip, so an export can continue after a restart, and after the snapshot
 * has been dropped.
 */
public final class Export {

  /** Starts a cursor. No map has such a name. */
  private static final String CURSOR = ReservedMaps.SCRATCH + "journal ";

  /** A piece must fit into a frame, even if it only has its first entry, which always goes in. */
  private static final int PIECE_BYTES = 56 * 1024;

  /** The next piece starts with the entry {@code index} of a chunk of replies, or of a row. */
  private record Cursor(long tip, boolean isInRows, long position, int index) {

    static Cursor parse(String text) {
      String[] parts = text.substring(CURSOR.length()).split(" ", -1);
      return new Cursor(
          Long.parseLong(parts[0]),
          Boolean.parseBoolean(parts[1]),
          Math.max(0, Long.parseLong(parts[2])),
          Integer.parseInt(parts[3]));
    }

    Cursor at(long newPosition, int newIndex) {
      return new Cursor(tip, isInRows, newPosition, newIndex);
    }

    @Override
    public String toString() {
      return CURSOR + tip + " " + isInRows + " " + position + " " + index;
    }
  }

  private record Item(Cursor cursor, KeyedEntry entry) {}

  private final Timeline timeline;
  private final Log<KeptReply> replies;
  private final MakingTable table;

  /** The rest of the last page that was read, because one page fills many pieces. */
  private final Deque<Item> ahead = new ArrayDeque<>();

  /** Where the page after that one starts; {@code null} at the end. */
  private @Nullable Cursor nextPage;

  Export(Timeline timeline, Log<KeptReply> replies, MakingTable table) {
    this.timeline = timeline;
    this.replies = replies;
    this.table = table;
  }

  /** Returns whether a piece that continues after this text belongs to an export. */
  public static boolean isCursor(String after) {
    return after.startsWith(CURSOR);
  }

  static String start(long tip) {
    return new Cursor(tip, false, 0, 0).toString();
  }

  KeyedPiece.Builder piece(String after) {
    Cursor cursor;
    try {
      cursor = Cursor.parse(after);
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      return KeyedPiece.newBuilder().setFailed("the query is invalid");
    }
    if (ahead.isEmpty() || !ahead.element().cursor().equals(cursor)) {
      ahead.clear();
      nextPage = cursor.isInRows() ? readRows(cursor) : readReplies(cursor);
    }
    KeyedEntries.Builder entries = KeyedEntries.newBuilder();
    for (int bytes = 0; !ahead.isEmpty(); ) {
      bytes += Integer.BYTES + ahead.element().entry().getSerializedSize();
      if (bytes > PIECE_BYTES && entries.getEntriesCount() > 0) {
        break;
      }
      entries.addEntries(ahead.remove().entry());
    }
    Cursor next = ahead.isEmpty() ? nextPage : ahead.element().cursor();
    return KeyedPiece.newBuilder()
        .setEntries(entries.build().toByteString())
        .setContinuesAfter(next == null ? "" : next.toString());
  }

  private Cursor readReplies(Cursor from) {
    Known known = timeline.knownAt(from.tip());
    var page = replies.page(known.nextKnown(from.position()));
    page.forEach((position, stored) -> {
      if (known.has(position)) {
        add(from, position, stored.chunk().getRepliesList().stream().map(Export::entry).toList());
      }
    });
    return page.isEmpty() ? new Cursor(from.tip(), true, 0, 0) : from.at(page.lastKey() + 1, 0);
  }

  private @Nullable Cursor readRows(Cursor from) {
    Known known = timeline.knownAt(from.tip());
    var page = table.page(from.position());
    page.forEach((number, row) -> add(from, number, entries(new Fate(row, known))));
    return page.isEmpty() ? null : from.at(page.lastKey() + 1, 0);
  }

  private void add(Cursor from, long position, List<KeyedEntry> entries) {
    int first = position == from.position() ? Math.max(0, from.index()) : 0;
    for (int index = first; index < entries.size(); index++) {
      ahead.add(new Item(from.at(position, index), entries.get(index)));
    }
  }

  private static KeyedEntry entry(KeptReply reply) {
    return entry(
        ReservedMaps.REPLIES + " " + reply.getKey(),
        SavedRequest.newBuilder().setHash(reply.getHash()).setEndedAt(reply.getTime()),
        reply.getMessage());
  }

  /** Each message gets an entry of its own, because two might not fit into a frame. */
  private static List<KeyedEntry> entries(Fate fate) {
    List<KeyedEntry> all = new ArrayList<>();
    if (fate.isKnown() && !fate.awaitsSettlement()) {
      return all;
    }
    Making row = fate.row();
    String key = " " + row.getService() + " " + row.getId();
    // An open request loses its number in the new system, so its settlement must do the same.
    long number = fate.isKnown() ? 0 : row.getNumber();
    var saved = SavedRequest.newBuilder().setMaking(number).setMadeAt(row.getTime());
    Settlement settlement = fate.settlement();
    if (row.hasMessage()) {
      all.add(entry(ReservedMaps.FORGOTTEN + key, saved, row.getMessage()));
    }
    if (settlement != null) {
      saved.setEndedAt(settlement.getTime());
      all.add(entry(ReservedMaps.SETTLEMENTS + key, saved, settlement.getAnswer()));
    } else if (row.hasAnswer() && !row.getIsDropped()) {
      all.add(entry(ReservedMaps.ANSWERS + key, saved, row.getAnswer()));
    }
    return all;
  }

  private static KeyedEntry entry(String key, SavedRequest.Builder value, ByteString message) {
    return KeyedEntry.newBuilder()
        .setKey(key)
        .setValue(value.setMessage(message).build().toByteString())
        .build();
  }
}
