package cutline.runtime.channel;

import cutline.runtime.channel.Standing.Answer;
import cutline.runtime.channel.Standing.Evidence;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.Membership;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Starts;
import cutline.runtime.process.status.Status;
import cutline.runtime.store.Store;
import cutline.runtime.time.Timed;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Collects what the peers say about this process's store, and derives its {@link Standing} and its
 * {@link Status} from that.
 *
 * <p>If a peer shows that the store isn't the newest, the process stores that as an
 * <i>objection</i>, so a restart doesn't help, even if the peer is offline by then. The witness
 * itself may be a process that should have been stopped long ago. So the objection stands only
 * until the right peer vouches. Everything else is forgotten at a restart.
 */
public final class Trust implements Timed {

  /** How long a request waits for the peers, and a process before it warns, in nanoseconds. */
  public static final long WAIT_TIMEOUT = Duration.ofSeconds(10).toNanos();

  private final NodeContext<?, ?> context;
  private final PeerSet peers;

  /** The peers by name. Under this process's own name, there may be a {@link #awaitRival rival}. */
  private final Map<String, Witness> witnesses = new TreeMap<>();

  private boolean isInPlace;
  private boolean wasVouchedFor;
  private Standing standing = Standing.UNKNOWN;

  /** When to warn that the process is still waiting; {@link Timed#NEVER} if it isn't. */
  private long warnAt = NEVER;

  private String lastWarning = "";
  private String lastWayOut = "";

  public Trust(NodeContext<?, ?> context, PeerSet peers) {
    this.context = context;
    long now = context.step().now();
    this.peers = peers;
    peers.forEach(peer -> witnesses.put(peer.name(), new Witness(peer.name(), now)));
    isInPlace = context.store().isInPlace();
  }

  /** A restore proves nothing about the store, so the evidence from before it still counts. */
  public void takeOver(Trust earlier) {
    witnesses.putAll(earlier.witnesses);
    isInPlace = earlier.isInPlace;
    wasVouchedFor = earlier.wasVouchedFor;
  }

  /** Adds a witness under this process's own name. While it answers, the process must wait. */
  public void awaitRival() {
    witnesses.put(context.name(), new Witness(context.name(), context.step().now()));
  }

  /** Skips the questions of a start, because the store can't have been lost or copied. */
  public void assumeVouchedFor() {
    wasVouchedFor = true;
  }

  public Standing standing() {
    return standing;
  }

  /** Decides anew. Call this whenever the evidence may have changed. */
  void review(long now) {
    List<Evidence> evidence = new ArrayList<>();
    for (Witness witness : witnesses.values()) {
      if (!isRival(witness)) {
        evidence.add(witness.evidence(peers.get(witness.name())));
      } else if (witness.answer() != Answer.ABSENT) {
        String cause = "already running with another store";
        evidence.add(new Evidence(witness.name(), Answer.REFUSED, cause, true, false));
      }
    }
    standing = Standing.of(isInPlace, wasVouchedFor, evidence);
    wasVouchedFor |= standing.mayConnect();
    switch (standing.state()) {
      case OUTDATED -> context.status().setByPeers(Status.State.OUTDATED, whyOutdated());
      case ASKING, CONNECTING -> context.status().setByPeers(Status.State.WAITING, whyWaiting());
      case CURRENT -> context.status().setByPeers(Status.State.RUNNING, "");
    }
    warnAt = standing.isWaiting() ? Math.min(warnAt, now + WAIT_TIMEOUT) : NEVER;
  }

  /** Makes the store's new place durable. Call this after each commit, before anything leaves. */
  public void recordPlace() throws Store.StoreException {
    if (!isInPlace && standing.mayConfirm()) {
      context.store().recordPlace();
      isInPlace = true;
    }
  }

  Collection<Witness> witnesses() {
    return witnesses.values();
  }

  Witness witness(String name) {
    return Objects.requireNonNull(witnesses.get(name));
  }

  boolean isRival(Witness witness) {
    return witness.name().equals(context.name());
  }

  /** Takes note of a hello that shows nothing wrong with either store. */
  void vouched(Peer peer, Hello hello, long now) {
    // A hello withdraws the peer's objection only if it says what the peer remembers of this
    // process, because a peer that doesn't check that accepts any copy. An outdated peer must also
    // remember a start, or two empty stores would withdraw each other's objections.
    if (hello.hasKnown() && (!hello.getOutdated() || hello.getKnown().getIncarnation() > 0)) {
      peer.setOutdatedReason(null);
    }
    Witness witness = witness(peer.name());
    List<String> unknown = Membership.without(hello.getProcessesList(), context.topology().names());
    if (hello.getOutdated()) {
      witness.heard(Answer.ABSENT, "outdated itself", now);
    } else if (!isInPlace && !unknown.isEmpty()) {
      // A process that this one doesn't ask may be the only witness against its store.
      String remark =
          "running with %s as a peer".formatted(Untrusted.line(String.join(", ", unknown)));
      witness.heard(Answer.OTHER_PEERS, remark, now);
    } else {
      witness.heard(Answer.VOUCHED, "", now);
    }
  }

  /**
   * Takes note that the process at a peer's address isn't the expected one, or doesn't expect this
   * one. A newcomer like that is no witness, so a mistake in its settings holds up nobody else.
   */
  void turnedAway(Peer peer, String reason, long now) {
    witness(peer.name()).heard(peer.isNewcomer() ? Answer.ABSENT : Answer.REFUSED, reason, now);
  }

  void refused(Peer peer, Refusal refusal, long now) {
    String reason = Untrusted.line(refusal.getReason());
    Witness witness = witness(peer.name());
    switch (refusal.getCode()) {
      case FENCED, OUTDATED -> objected(peer, reason, now);
      case CONNECTED -> witness.heard(Answer.OCCUPIED, reason, now);
      case NOT_A_PEER ->
          witness.heard(
              peer.isNewcomer() ? Answer.ABSENT : Answer.OTHER_PEERS,
              "running without %s as a peer".formatted(context.name()),
              now);
      case WRONG_IDENTITY -> turnedAway(peer, reason, now);
      case NOT_READY ->
          witness.heard(
              Answer.REFUSED, context.config().mayGrow() ? "still starting" : reason, now);
      default -> witness.heard(Answer.REFUSED, reason, now);
    }
    if (refusal.getOtherSystem()) {
      sawStray(peer, now);
    }
  }

  /** Takes note of a process of another system that has this peer's name. */
  void sawStray(Peer peer, long now) {
    if (!peer.isConnected()) {
      witness(peer.name()).sawStray(now);
    }
  }

  void objected(Peer peer, String reason, long now) {
    boolean wasOutdated = peers.outdatedReason() != null;
    witness(peer.name()).heard(Answer.REFUSED, reason, now);
    peer.setOutdatedReason(reason);
    peers.forEach(peers::disconnect);
    if (!wasOutdated || !lastWayOut.equals(wayOut())) {
      lastWayOut = wayOut();
      context.warn(
          wasStoreEmpty()
              ? new Warning(
                  Warning.Kind.LOST_STATE,
                  "%s was started with an empty store, but %s knows it from before. %s"
                      .formatted(context.name(), peer.name(), lastWayOut))
              : new Warning(
                  Warning.Kind.OUTDATED_STATE,
                  "%s was started from an old copy of its state and has closed all connections: %s. %s"
                      .formatted(context.name(), reason, lastWayOut)));
    }
  }

  /** A store that has never known a peer still counts as empty at the next start. */
  private boolean wasStoreEmpty() {
    return peers.list().stream().allMatch(peer -> peer.incarnation() == null);
  }

  private String whyOutdated() {
    return "this process was started without its latest state: %s. %s"
        .formatted(peers.outdatedReason(), wayOut());
  }

  /** Returns what to do about an outdated store, in sentences. */
  private String wayOut() {
    if (wasStoreEmpty() || context.store().howToAcceptLoss().isEmpty()) {
      return "Start it with its earlier store. If that is lost, start anew from a saved snapshot";
    }
    boolean lacksOnlyStarts =
        peers.list().stream()
            .map(Peer::outdatedReason)
            .allMatch(why -> why == null || Starts.isAbout(why));
    return "Put back the newest copy. If there is none, "
        + (lacksOnlyStarts
            ? "accept the loss of what no peer has seen: %s, and restart"
                .formatted(context.store().howToAcceptLoss())
            : "start anew from a saved snapshot");
  }

  private String whyWaiting() {
    String sentence = context.name() + " is waiting for " + standing.reason();
    if (isInPlace || standing.awaited().contains(context.name())) {
      return sentence;
    } else if (witnesses().stream().anyMatch(witness -> witness.answer() == Answer.OTHER_PEERS)) {
      return sentence + ". All nodes need the same peers: restart those that lack a name";
    } else if (peers.list().stream()
        .anyMatch(peer -> peer.incarnation() == null && !peer.isNewcomer())) {
      return sentence
          + ". Its store is new, so it must meet every peer once: start them. If it has run before, check the store's location";
    }
    return "%s. Its store is new, moved or repaired, so it must meet every peer once: start them. If one is gone for good, and this is the newest store: %s, and restart"
        .formatted(sentence, context.store().howToTrust());
  }

  @Override
  public long dueAt(long now) {
    return warnAt;
  }

  /** Warns of a long wait, and again whenever its reason has changed. */
  @Override
  public void runDue(long now) {
    if (warnAt <= now) {
      warnAt = now + WAIT_TIMEOUT;
      String sentence = whyWaiting();
      if (!sentence.equals(lastWarning)) {
        lastWarning = sentence;
        context.warn(new Warning(Warning.Kind.WAITING, sentence));
      }
    }
  }
}
