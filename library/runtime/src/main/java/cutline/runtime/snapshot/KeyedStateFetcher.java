package cutline.runtime.snapshot;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.core.SnapshotId;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.EngineRefusedException.Kind;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Session;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.journal.Export;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.SnapshotIds;
import cutline.runtime.store.Store;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedPiece;
import cutline.runtime.wire.KeyedRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the keyed state of a complete snapshot from all processes, and answers their queries for
 * it. A process asks for a few pieces at a time from each process, so a fetch neither fills a
 * connection nor holds up other work.
 *
 * <p>Queries and pieces bypass the channel's log, which would write the whole state to disk once
 * more. Instead, a query is repeated on each new connection. So a process that crashes answers
 * after its restart.
 *
 * <p>The journal's {@link Export} continues where the keyed state ends. It may be much larger than
 * the heap, so a fetch stops there, and each further one takes only the answer to one query.
 */
public final class KeyedStateFetcher {

  /** Reads the entries that this process had at a snapshot's cut, starting after a key. */
  public interface Source {
    KeyedPiece.Builder piece(SnapshotId id, String after) throws Store.StoreException;
  }

  private static final int PIECES_PER_QUERY = 8;

  private final NodeContext<?, ?> context;
  private final PeerSet peers;
  private final Source source;
  private final Map<SnapshotId, Fetch> fetches = new LinkedHashMap<>();

  /** The peers' queries, oldest first. Each step answers one, so that other work gets its turn. */
  private final Deque<PeerQuery> unanswered = new ArrayDeque<>();

  private record PeerQuery(
      Peer peer, @Nullable Session session, SnapshotId id, KeyedRequest query) {
    /** Returns whether the query's connection has ended. The peer repeats it on the next one. */
    boolean isObsolete() {
      return peer.session() != session;
    }
  }

  /**
   * A fetch that this process has begun.
   *
   * @param awaited the processes that have more entries
   * @param entries for each process, the last piece, with all entries that have arrived
   */
  private record Fetch(
      long deadline,
      SortedMap<String, Awaited> awaited,
      SortedMap<String, KeyedPiece> entries,
      CompletableFuture<SortedMap<String, KeyedPiece>> result) {}

  private static final class Awaited {
    /** The key that the next piece starts after. */
    String after;

    /** The connection on which the next piece was asked for; {@code null} if it hasn't been. */
    @Nullable Session session;

    /**
     * The pieces that haven't been added yet, by the key that they start after. Over UDP, they
     * arrive in any order.
     */
    final Map<String, KeyedPiece> arrived = new TreeMap<>();

    Awaited(String after) {
      this.after = after;
    }
  }

  public KeyedStateFetcher(NodeContext<?, ?> context, PeerSet peers, Source source) {
    this.context = context;
    this.peers = peers;
    this.source = source;
  }

  public void begin(
      SnapshotId id,
      Map<String, String> after,
      Duration timeout,
      long now,
      CompletableFuture<SortedMap<String, KeyedPiece>> result) {
    if (fetches.containsKey(id) || fetches.size() >= context.config().limits().maxSnapshots()) {
      throw new EngineRefusedException(
          Kind.BUSY, "the keyed state of earlier snapshots is still in flight");
    }
    long deadline = now + context.totalTimeout(timeout).toNanos();
    Fetch fetch = new Fetch(deadline, new TreeMap<>(), new TreeMap<>(), result);
    fetches.put(id, fetch);
    after.forEach((process, key) -> fetch.awaited().put(process, new Awaited(key)));
  }

  public void queryArrived(Peer peer, KeyedRequest query) throws MalformedException {
    SnapshotId id = SnapshotIds.decode(query.getSnapshot());
    if (context.topology().index(id.initiator()) < 0
        || Integer.toUnsignedLong(query.getMore()) >= PIECES_PER_QUERY
        || query.getAfter().length() > KeyedState.MAX_WHOLE_KEY_LENGTH) {
      throw new MalformedException("an invalid query for keyed state");
    }
    List<PeerQuery> earlier = unanswered.stream().filter(each -> each.peer() == peer).toList();
    if (earlier.size() >= context.config().limits().maxSnapshots()) {
      unanswered.remove(earlier.getFirst()); // The peer can't be waiting for that many fetches.
    }
    unanswered.add(new PeerQuery(peer, peer.session(), id, query));
  }

  private void answer(SnapshotId id, KeyedRequest query, Consumer<KeyedPiece> receiver) {
    String after = query.getAfter();
    int more = query.getMore();
    do {
      KeyedPiece.Builder piece = piece(id, after);
      if (Export.isCursor(piece.getContinuesAfter()) && !Export.isCursor(after)) {
        more = 0; // Only a snapshot that is saved needs the journal.
      }
      receiver.accept(piece.setRequest(query(id, after, more)).build());
      after = piece.getContinuesAfter();
      more--;
    } while (more >= 0 && !after.isEmpty());
  }

  private static KeyedRequest query(SnapshotId id, String after, int more) {
    return KeyedRequest.newBuilder()
        .setSnapshot(SnapshotIds.encode(id))
        .setAfter(after)
        .setMore(more)
        .build();
  }

  private KeyedPiece.Builder piece(SnapshotId id, String after) {
    try {
      return source.piece(id, after);
    } catch (Store.StoreException e) {
      return KeyedPiece.newBuilder().setFailed(Untrusted.line(e.getMessage() + ""));
    }
  }

  public void pieceArrived(Peer peer, KeyedPiece piece) throws MalformedException {
    if (piece.getContinuesAfter().length() > KeyedState.MAX_WHOLE_KEY_LENGTH) {
      throw new MalformedException("a piece of keyed state with an invalid key");
    }
    Untrusted.parse(KeyedEntries.parser(), piece.getEntries().toByteArray());
    addInOrder(SnapshotIds.decode(piece.getRequest().getSnapshot()), peer.name(), piece);
  }

  /**
   * Adds a piece and any that have waited for it, or holds it until the pieces before it have
   * arrived.
   */
  private void addInOrder(SnapshotId id, String process, KeyedPiece piece) {
    Fetch fetch = fetches.get(id);
    Awaited awaited = fetch == null ? null : fetch.awaited().get(process);
    if (fetch == null || awaited == null || awaited.arrived.size() >= PIECES_PER_QUERY) {
      return;
    }
    awaited.arrived.put(piece.getRequest().getAfter(), piece);
    KeyedPiece next;
    while ((next = awaited.arrived.remove(awaited.after)) != null) {
      awaited.after = next.getContinuesAfter();
      if (next.getRequest().getMore() == 0) {
        awaited.session = null;
      }
      if (!add(id, fetch, process, next)) {
        return;
      }
    }
  }

  /** Returns whether more pieces are needed from this process. */
  private boolean add(SnapshotId id, Fetch fetch, String process, KeyedPiece piece) {
    // Two encoded lists of entries, one after the other, are the encoding of the joined list.
    fetch
        .entries()
        .merge(
            process,
            piece,
            (all, _) ->
                piece.toBuilder().setEntries(all.getEntries().concat(piece.getEntries())).build());
    boolean isInJournal = Export.isCursor(piece.getContinuesAfter());
    long limit = context.config().snapshots().fetchedBytes();
    if (!piece.getFailed().isEmpty()) {
      fail(
          id,
          Kind.FAILED,
          process + " can't send its keyed state: " + Untrusted.line(piece.getFailed()));
    } else if (fetchedBytes() > limit) {
      fail(
          id,
          Kind.FAILED,
          ("%s can't fetch more than %d MiB of keyed state at once: give it a larger heap (-Xmx),"
                  + " or use checkpoint, which fetches none")
              .formatted(context.name(), limit >> 20));
    } else if (isInJournal
        ? piece.getRequest().getMore() > 0
        : !piece.getContinuesAfter().isEmpty()) {
      return true;
    } else {
      fetch.awaited().remove(process);
      if (fetch.awaited().isEmpty()) {
        fetches.remove(id);
        context.afterCommit(() -> fetch.result().complete(fetch.entries()));
      }
    }
    return false;
  }

  private long fetchedBytes() {
    return fetches.values().stream()
        .flatMap(fetch -> fetch.entries().values().stream())
        .mapToLong(piece -> piece.getEntries().size())
        .sum();
  }

  /** Asks for the next pieces, unless they are in flight. This process answers itself at once. */
  private void askForNext(SnapshotId id, String process, Awaited awaited) {
    KeyedRequest query = query(id, awaited.after, PIECES_PER_QUERY - 1);
    if (process.equals(context.name())) {
      answer(id, query, piece -> addInOrder(id, process, piece));
      return;
    }
    Peer peer = peers.get(process);
    if (peer.isConnected() && peer.session() != awaited.session) {
      awaited.session = peer.session();
      awaited.arrived.clear();
      peer.sendUnlogged(Entry.newBuilder().setKeyedRequest(query));
    }
  }

  /** Answers a query, continues each fetch, and handles expired deadlines. */
  public void runDue(long now) {
    PeerQuery next = unanswered.poll();
    if (next != null && !next.isObsolete()) {
      answer(
          next.id(),
          next.query(),
          piece -> next.peer().sendUnlogged(Entry.newBuilder().setKeyedPiece(piece)));
    }
    if (fetches.isEmpty()) {
      return;
    }
    new LinkedHashMap<>(fetches)
        .forEach((id, fetch) -> {
          new TreeMap<>(fetch.awaited())
              .forEach((process, awaited) -> askForNext(id, process, awaited));
          if (fetch.deadline() <= now) {
            fail(
                id,
                Kind.TIMED_OUT,
                "the keyed state of %s didn't arrive in time"
                    .formatted(String.join(", ", fetch.awaited().keySet())));
          }
        });
  }

  public long dueAt(long now) {
    long next = unanswered.isEmpty() ? NEVER : now + 1;
    for (Fetch fetch : fetches.values()) {
      boolean hasOwnPiece = fetch.awaited().containsKey(context.name());
      next = Math.min(next, hasOwnPiece ? now + 1 : fetch.deadline());
    }
    return next;
  }

  public void failAll(String reason) {
    List.copyOf(fetches.keySet()).forEach(id -> fail(id, Kind.FAILED, reason));
  }

  private void fail(SnapshotId id, Kind kind, String reason) {
    Fetch fetch = fetches.remove(id);
    if (fetch != null) {
      context.afterCommit(
          () -> fetch.result().completeExceptionally(new EngineRefusedException(kind, reason)));
    }
  }
}
