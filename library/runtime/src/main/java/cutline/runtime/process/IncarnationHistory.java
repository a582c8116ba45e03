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
 * <p><b>A store must contain the start that its peer remembers.</b> A process commits this record
 * before it lets the peer complete a handshake. So a peer that remembers a later incarnation, or
 * another one with the same number, has met another store. Restarting an old copy doesn't help,
 * because its records advance only with handshakes.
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

    // Without a record, a peer may remember any earlier incarnation.
    context.topology().names().forEach(peer -> lastMet.put(peer, current));
    lastMet.remove(context.name());
    SavedStarts saved = store.get(StoreKey.STARTS.key(), SavedStarts.parser());
    if (saved.getIncarnation() == current.counter() - 1) {
      for (SavedStart start : saved.getStartsList()) {
        lastMet.replace(start.getPeer(), new Incarnation(start.getIncarnation(), start.getNonce()));
      }
    }

    local.membership().justAdded().forEach(peer -> lastMet.put(peer, NONE));
    save();
  }

  /**
   * Returns whether a peer may remember a start on this store. It can even if this process doesn't
   * remember the peer, because the two commit at different moments of a handshake.
   */
  static boolean mayHaveMet(BufferedStore store, String peer) throws Store.StoreException {
    return store.get(StoreKey.STARTS.key(), SavedStarts.parser()).getStartsList().stream()
        .noneMatch(
            start -> start.getPeer().equals(peer) && start.getIncarnation() == NONE.counter());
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
