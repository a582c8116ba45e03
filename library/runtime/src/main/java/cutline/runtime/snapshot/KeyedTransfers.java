package cutline.runtime.snapshot;

import com.google.protobuf.ByteString;
import cutline.core.SnapshotId;
import cutline.runtime.MalformedException;
import cutline.runtime.Parts;
import cutline.runtime.RefusedException;
import cutline.runtime.RefusedException.Kind;
import cutline.runtime.Store;
import cutline.runtime.Untrusted;
import cutline.runtime.channel.Context;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Wire;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedPiece;
import cutline.runtime.wire.KeyedRequest;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Transfers the keyed state of a complete snapshot from all processes to the process that asks for
 * it. That process requests one piece at a time from each process, so the transfer neither fills a
 * channel nor holds up other work. A process that crashes answers after its restart.
 */
public final class KeyedTransfers {

  private final Context<?, ?> context;
  private final PeerSet peers;
  private final Snapshots<?, ?> snapshots;
  private final Map<SnapshotId, Transfer> transfers = new LinkedHashMap<>();

  /**
   * @param awaited for each process that has more entries, the key that its next piece starts after
   * @param entries for each process, the encoded entries that have arrived
   */
  private record Transfer(
      long deadline,
      SortedMap<String, String> awaited,
      SortedMap<String, ByteString> entries,
      CompletableFuture<SortedMap<String, ByteString>> result) {}

  public KeyedTransfers(Context<?, ?> context, PeerSet peers, Snapshots<?, ?> snapshots) {
    this.context = context;
    this.peers = peers;
    this.snapshots = snapshots;
  }

  public void begin(
      SnapshotId id,
      Duration timeout,
      long now,
      CompletableFuture<SortedMap<String, ByteString>> result) {
    if (transfers.containsKey(id) || transfers.size() >= context.config().limits().maxSnapshots()) {
      throw new RefusedException(
          Kind.BUSY, "the keyed state of earlier snapshots is still in flight");
    }
    long deadline = now + context.totalTimeout(timeout).toNanos();
    Transfer transfer = new Transfer(deadline, new TreeMap<>(), new TreeMap<>(), result);
    transfers.put(id, transfer);
    context.topology().names().forEach(process -> request(id, transfer, process, ""));
  }

  private void request(SnapshotId id, Transfer transfer, String process, String after) {
    transfer.awaited().put(process, after);
    if (!process.equals(context.name())) {
      KeyedRequest.Builder request =
          KeyedRequest.newBuilder().setSnapshot(Wire.id(id)).setAfter(after);
      peers.get(process).outbox.append(Entry.newBuilder().setKeyedRequest(request));
    }
  }

  public void requestArrived(Peer peer, KeyedRequest request) throws MalformedException {
    SnapshotId id = Wire.id(request.getSnapshot());
    if (context.topology().index(id.initiator()) < 0
        || request.getAfter().length() > KeyedState.MAX_KEY_LENGTH) {
      throw new MalformedException("an invalid request for keyed state");
    }
    // A peer that doesn't acknowledge its pieces gets no more of them.
    if (!peer.isLagging()) {
      peer.outbox.append(Entry.newBuilder().setKeyedPiece(piece(id, request.getAfter())));
    }
  }

  private KeyedPiece piece(SnapshotId id, String after) {
    KeyedPiece.Builder piece;
    try {
      piece = snapshots.piece(id, after);
    } catch (Store.StoreException e) {
      piece = KeyedPiece.newBuilder().setFailed(Untrusted.line(e.getMessage() + ""));
    }
    return piece
        .setRequest(KeyedRequest.newBuilder().setSnapshot(Wire.id(id)).setAfter(after))
        .build();
  }

  public void pieceArrived(Peer peer, KeyedPiece piece) throws MalformedException {
    if (piece.getContinuesAfter().length() > KeyedState.MAX_KEY_LENGTH) {
      throw new MalformedException("a piece of keyed state with an invalid key");
    }
    Untrusted.parse(KeyedEntries.parser(), piece.getEntries().toByteArray());
    add(Wire.id(piece.getRequest().getSnapshot()), peer.name, piece);
  }

  private void add(SnapshotId id, String process, KeyedPiece piece) {
    Transfer transfer = transfers.get(id);
    if (transfer == null || !transfer.awaited().remove(process, piece.getRequest().getAfter())) {
      return;
    }
    // Two encoded lists of entries, one after the other, are the encoding of the joined list.
    ByteString all = transfer.entries().merge(process, piece.getEntries(), ByteString::concat);
    if (!piece.getFailed().isEmpty()) {
      fail(
          id,
          Kind.FAILED,
          process + " can't send its keyed state: " + Untrusted.line(piece.getFailed()));
    } else if (all.size() > Parts.MAX_TOTAL) {
      fail(id, Kind.FAILED, "the keyed state of %s is larger than 256 MiB".formatted(process));
    } else if (!piece.getContinuesAfter().isEmpty()) {
      request(id, transfer, process, piece.getContinuesAfter());
    } else if (transfer.awaited().isEmpty()) {
      transfers.remove(id);
      context.afterCommit(() -> transfer.result().complete(transfer.entries()));
    }
  }

  /** Reads one of this process's own pieces for each transfer, and handles expired deadlines. */
  public void at(long now) {
    if (transfers.isEmpty()) {
      return;
    }
    new LinkedHashMap<>(transfers)
        .forEach((id, transfer) -> {
          String after = transfer.awaited().get(context.name());
          if (after != null) {
            add(id, context.name(), piece(id, after));
          }
          if (transfer.deadline() <= now) {
            fail(
                id,
                Kind.TIMED_OUT,
                "the keyed state of %s didn't arrive in time"
                    .formatted(String.join(", ", transfer.awaited().keySet())));
          }
        });
  }

  public long nextAction(long now) {
    long next = Long.MAX_VALUE;
    for (Transfer transfer : transfers.values()) {
      boolean hasOwnPiece = transfer.awaited().containsKey(context.name());
      next = Math.min(next, hasOwnPiece ? now + 1 : transfer.deadline());
    }
    return next;
  }

  public void failAll(String reason) {
    List.copyOf(transfers.keySet()).forEach(id -> fail(id, Kind.FAILED, reason));
  }

  private void fail(SnapshotId id, Kind kind, String reason) {
    Transfer transfer = transfers.remove(id);
    if (transfer != null) {
      context.afterCommit(
          () -> transfer.result().completeExceptionally(new RefusedException(kind, reason)));
    }
  }
}
