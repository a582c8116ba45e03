package cutline.runtime.journal;

import com.google.protobuf.ByteString;
import cutline.runtime.saved.JournalChunk;
import cutline.runtime.saved.KeptReply;
import cutline.runtime.saved.ReplyPositions;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replies to clients: a log, and an index from each key to the positions of its replies. A key
 * is used if the state knows one of those. It has several if a restore has forgotten a reply, and
 * its client has come back.
 */
public final class Replies {

  /**
   * A client's reply.
   *
   * @param hash tells a repeat from another request with the same key; if it is empty, all count
   * @param time when it was given, in nanoseconds since 1970
   */
  public record Reply(String key, ByteString hash, ByteString message, long time) {}

  /** The most keys in one look-up: a step's batch of calls. */
  private static final int MAX_LOOK_UP = 2_048;

  /** Keys whose requests are refused are never asked for, so these two must be limited. */
  private static final int MAX_FETCHED = 2 * MAX_LOOK_UP;

  private static final int MAX_EXPECTED = 1 << 17;

  private final JournalStore store;
  private final Timeline timeline;
  private final Retention retention;
  private final Log<KeptReply> log;

  /** The replies that aren't committed yet, and the positions of those that are sealed. */
  private final Map<String, KeptReply> unsaved = new HashMap<>();

  private final Map<String, Long> unindexed = new LinkedHashMap<>();

  /** The keys of the requests that are waiting for their turn, in order. */
  private final Deque<String> expected = new ArrayDeque<>();

  /** The index's entries for those that have been looked up. */
  private final Map<String, List<Long>> fetched = new HashMap<>();

  Replies(JournalStore store, Timeline timeline, Retention retention) {
    this.store = store;
    this.timeline = timeline;
    this.retention = retention;
    log =
        new Log<>(
            store,
            timeline,
            StoreKey.REPLIES,
            timeline.head().getRepliesBuilder(),
            JournalChunk.Builder::addReplies);
  }

  Log<KeptReply> log() {
    return log;
  }

  /** Announces a {@link #find}, so that the keys of many requests share one round trip. */
  public void expect(String key) {
    if (expected.size() == MAX_EXPECTED) {
      expected.remove();
    }
    expected.add(key);
  }

  /** Returns a key's reply; {@code null} if the state knows none. */
  public @Nullable Reply find(String key) {
    KeptReply found = unsaved.get(key);
    if (found != null) {
      return reply(found);
    }
    if (!fetched.containsKey(key)) {
      fetchWithExpected(key);
    }
    for (long position : Objects.requireNonNull(fetched.remove(key))) {
      if (position >= log.first() && timeline.known().has(position)) {
        return read(key, position);
      }
    }
    return null;
  }

  private void fetchWithExpected(String key) {
    if (fetched.size() > MAX_FETCHED) {
      fetched.clear();
    }
    List<String> keys = new ArrayList<>(List.of(key));
    while (keys.size() < MAX_LOOK_UP && !expected.isEmpty()) {
      keys.add(expected.remove());
    }
    Map<String, List<Long>> positions = positions(keys);
    keys.forEach(each -> fetched.put(each, positions.getOrDefault(each, List.of())));
  }

  private Reply read(String key, long position) {
    return log.get(position).getRepliesList().stream()
        .filter(each -> each.getKey().equals(key))
        .map(Replies::reply)
        .findAny()
        .orElseThrow(
            () -> store.fail(new Store.StoreException("the reply to '" + key + "' is missing")));
  }

  private static Reply reply(KeptReply kept) {
    return new Reply(kept.getKey(), kept.getHash(), kept.getMessage(), kept.getTime());
  }

  /** Reads the index. It leaves out the positions of expired replies, and keys without any. */
  private Map<String, List<Long>> positions(Collection<String> keys) {
    Map<String, List<Long>> found = new HashMap<>();
    if (log.entries() > 0 && !keys.isEmpty()) {
      store
          .get(StoreKey.REPLY_INDEX, keys, JournalStore.decoder(ReplyPositions.parser()))
          .forEach((key, all) ->
              found.put(
                  key, all.getPositionsList().stream().filter(at -> at >= log.first()).toList()));
      found.values().removeIf(List::isEmpty);
    }
    return found;
  }

  /**
   * Like {@link #positions}, for keys that have no known reply. Unless a restore has forgotten
   * replies that are still kept, they then have none at all, which saves the round trip.
   */
  private Map<String, List<Long>> otherPositions(Collection<String> keys, long oldest) {
    return timeline.wasRestoredAfter(oldest) ? positions(keys) : new HashMap<>();
  }

  /** Adds the reply for a key that has none. */
  public void add(String key, ByteString hash, ByteString message, long time) {
    KeptReply reply =
        KeptReply.newBuilder().setKey(key).setHash(hash).setMessage(message).setTime(time).build();
    unsaved.put(key, reply);
    timeline.changed(() -> unsaved.remove(key));
    log.append(reply);
  }

  /** Adds replies from elsewhere, except for the keys that have one. */
  void addAll(List<Reply> replies) {
    Map<String, List<Long>> positions = positions(replies.stream().map(Reply::key).toList());
    for (Reply reply : replies) {
      if (!isUsed(reply.key(), positions)) {
        add(reply.key(), reply.hash(), reply.message(), reply.time());
      }
    }
  }

  private boolean isUsed(String key, Map<String, List<Long>> positions) {
    return unsaved.containsKey(key)
        || timeline.known().hasAny(positions.getOrDefault(key, List.of()));
  }

  /**
   * Returns the replies that a restore has forgotten, unless their keys are used again, or are
   * {@code open}. Of a key's forgotten replies, only the last counts.
   */
  Page<Reply> forgotten(long from, Predicate<String> open) {
    var chunks = log.page(timeline.known().nextUnknown(Math.max(from, 1)));
    long next = chunks.isEmpty() ? Page.END : chunks.lastKey() + 1;
    chunks.keySet().removeIf(timeline.known()::has);
    Map<String, List<Long>> positions = positions(keys(chunks));
    List<Reply> found = new ArrayList<>();
    chunks.forEach((position, stored) -> {
      for (KeptReply each : stored.chunk().getRepliesList()) {
        String key = each.getKey();
        if (!isUsed(key, positions)
            && !open.test(key)
            && positions.getOrDefault(key, List.of()).stream().noneMatch(at -> at > position)) {
          found.add(reply(each));
        }
      }
    });
    return new Page<>(found, next);
  }

  private static List<String> keys(Map<Long, Log.Stored> chunks) {
    return chunks.values().stream()
        .flatMap(stored -> stored.chunk().getRepliesList().stream())
        .map(KeptReply::getKey)
        .toList();
  }

  /**
   * Deletes some expired replies, at least as many as a step can add. Returns for how many
   * nanoseconds the next one must still be kept; 0 if there may be more to delete.
   */
  long expire() {
    long oldest = log.first();
    NavigableMap<Long, Log.Stored> chunks = log.page(oldest);
    long remaining = chunks.isEmpty() ? Long.MAX_VALUE : 0;
    List<String> keys = new ArrayList<>();
    while (remaining == 0 && !chunks.isEmpty() && keys.size() < MAX_LOOK_UP) {
      var first = chunks.pollFirstEntry();
      JournalChunk chunk = first.getValue().chunk();
      long time = chunk.getRepliesList().stream().mapToLong(KeptReply::getTime).max().orElse(0);
      remaining = Math.max(0, retention.remaining(time, chunk.getRunningTime()));
      if (remaining == 0) {
        chunk.getRepliesList().forEach(reply -> keys.add(reply.getKey()));
        log.deleteOldest(first.getKey(), first.getValue());
      }
    }
    Map<String, List<Long>> later = otherPositions(keys, oldest);
    keys.stream()
        .filter(key -> !later.containsKey(key))
        .forEach(key -> store.writes().delete(StoreKey.REPLY_INDEX.key(key)));
    return remaining;
  }

  void seal() {
    log.seal(retention.runningTime(), (reply, position) -> unindexed.put(reply.getKey(), position));
  }

  /** Adds the sealed replies' keys to the index in the next commit. */
  void save() {
    Map<String, List<Long>> earlier = otherPositions(unindexed.keySet(), log.first());
    unindexed.forEach((key, position) -> {
      ReplyPositions all =
          ReplyPositions.newBuilder()
              .addAllPositions(earlier.getOrDefault(key, List.of()))
              .addPositions(position)
              .build();
      store.writes().put(StoreKey.REPLY_INDEX.key(key), all);
      fetched.remove(key);
    });
    unindexed.clear();
    unsaved.clear();
  }
}
