package cutline.runtime.process;

import cutline.runtime.saved.SavedStart;
import cutline.runtime.saved.SavedStarts;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.KnownStart;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * For each peer, the last incarnation on this store that has gone through a handshake with it.
 *
 * <p>This reveals a stale store even if it lacks no message. Suppose that someone copies A's store,
 * restarts A on the original, and later starts A from the copy. B remembers the incarnation in
 * between, but the copy has no record of it.
 *
 * <p><b>Invariant:</b> a store contains the incarnation that its peer remembers. A process commits
 * its incarnation here before it lets the peer complete a handshake. So a peer that remembers a
 * later incarnation, or another one with the same number, has met another store. Restarting an old
 * copy doesn't help, because its records advance only with handshakes.
 */
public final class IncarnationHistory {

  private static final Incarnation NONE = new Incarnation(0, 0);

  private final BufferedStore store;
  private final Incarnation current;
  private final Map<String, Incarnation> lastMet = new TreeMap<>();

  /** Loads the records. They must be committed together with {@link LocalProcess#save}. */
  public IncarnationHistory(NodeContext<?, ?> context, LocalProcess local)
      throws Store.StoreException {
    store = context.store();
    current = new Incarnation(local.incarnation(), context.nonce());

    // The history is missing or out of date if a version without it has run, or an operator has
    // chosen this store. Then we accept any earlier incarnation that a peer remembers. A name that
    // the store has never met still gets no nonce, so that a mistyped one can be taken out again.
    context.topology().names().forEach(peer -> lastMet.put(peer, current));
    lastMet.remove(context.name());
    SavedStarts saved = store.get(StoreKey.STARTS.key(), SavedStarts.parser());
    for (SavedStart start : saved.getStartsList()) {
      if (saved.getIncarnation() == current.counter() - 1) {
        lastMet.replace(start.getPeer(), new Incarnation(start.getIncarnation(), start.getNonce()));
      } else if (start.getNonce() == NONE.nonce()) {
        lastMet.replace(start.getPeer(), new Incarnation(current.counter(), NONE.nonce()));
      }
    }

    local.membership().justAdded().forEach(peer -> lastMet.put(peer, NONE));
    save();
  }

  /**
   * Returns whether a peer may remember an incarnation that ran on this store. It can even if this
   * process doesn't remember the peer, because the two commit at different moments of a handshake.
   */
  static boolean mayHaveMet(BufferedStore store, String peer) throws Store.StoreException {
    return store.get(StoreKey.STARTS.key(), SavedStarts.parser()).getStartsList().stream()
        .noneMatch(start -> start.getPeer().equals(peer) && start.getNonce() == NONE.nonce());
  }

  public Incarnation current() {
    return current;
  }

  /** Returns whether an incarnation that a peer remembers has run on another store. */
  public boolean lacks(String peer, KnownStart known) {
    Incarnation own = Objects.requireNonNull(lastMet.get(peer));
    return known.getIncarnation() > own.counter()
        || (known.getIncarnation() == own.counter() && known.getNonce() != own.nonce());
  }

  /** Adds to the next commit that this incarnation is about to complete a handshake with a peer. */
  public void meet(String peer) {
    if (!current.equals(lastMet.put(peer, current))) {
      save();
    }
  }

  private void save() {
    SavedStarts.Builder saved = SavedStarts.newBuilder().setIncarnation(current.counter());
    lastMet.forEach((peer, start) ->
        saved.addStarts(
            SavedStart.newBuilder()
                .setPeer(peer)
                .setIncarnation(start.counter())
                .setNonce(start.nonce())));
    store.put(StoreKey.STARTS.key(), saved.build());
  }
}
