package cutline.runtime.snapshot;

import cutline.runtime.application.Transactions;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.store.Store;
import java.util.Map;

/** The protocols that take, restore and fetch snapshots in one epoch. */
public record SnapshotProtocols<S, M>(
    SnapshotParticipant<S, M> participant,
    Initiator<S, M> initiator,
    RestoreProtocol restores,
    KeyedStateFetcher fetcher) {

  /** See {@link RestoreProtocol#RestoreProtocol} for {@code unreportedRestores}. */
  public static <S, M> SnapshotProtocols<S, M> load(
      NodeContext<S, M> context,
      LocalProcess local,
      PeerSet peers,
      KeyedState keyed,
      Transactions<S, M> transactions,
      Map<String, Long> unreportedRestores)
      throws Store.StoreException {
    RestoreProtocol.Attempt pending = RestoreProtocol.storedAttempt(context.store());
    var participant =
        new SnapshotParticipant<>(context, local, peers, keyed, transactions, pending);
    var initiator = new Initiator<>(context, transactions.userCode(), local, peers, participant);
    return new SnapshotProtocols<>(
        participant,
        initiator,
        new RestoreProtocol(
            context, local, peers, participant, initiator, pending, unreportedRestores),
        new KeyedStateFetcher(context, peers, participant::piece));
  }

  /** Ends the stored snapshots that can't continue after a start. */
  public void resume(long now) {
    initiator.endSnapshotsWithOldMembers(now);
    participant.abandonIfLarge();
    initiator.abortIfLarge(now);
  }

  public long dueAt(long now) {
    return Math.min(
        Math.min(initiator.dueAt(), participant.dueAt()),
        Math.min(restores.dueAt(), fetcher.dueAt(now)));
  }

  public void runDue(long now) {
    initiator.runDue(now);
    participant.runDue(now);
    restores.runDue(now);
    fetcher.runDue(now);
  }

  public void checkInvariants() {
    participant.checkInvariants();
    initiator.checkInvariants();
    restores.checkInvariants();
  }
}
