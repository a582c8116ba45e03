package cutline.runtime.channel;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.runtime.NodeConfig;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.DialFailure;
import cutline.runtime.process.Membership;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.status.Status;
import cutline.runtime.process.status.Status.State;
import cutline.runtime.saved.StaleCause;
import cutline.runtime.store.Store;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.Refusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a process from acting until its peers have verified its store.
 *
 * <p>Suppose that A has $100, and someone copies its store. A pays B the $100, and is later started
 * from the copy. A can't notice that: its store looks fine, and it could pay the same $100 to C.
 * But B remembers the payment. So at each start, a process sends every peer a <i>probe</i>, and the
 * peer answers with what it remembers. A store that lacks any of that is <i>stale</i>.
 *
 * <pre>
 *    A, on the copy                                 B
 *                  ──── Hello, marked as probe ──▶
 *                                                   record nothing
 *                  ◀──────────── Hello ───────────  "I have received 1 entry from you"
 *    "I have sent none": commit a report
 *    that the store is stale
 * </pre>
 *
 * <p><b>Invariant:</b> a process confirms nothing until every peer has verified its store. There is
 * one exception, because otherwise one dead process would stop every process that restarts: a store
 * that is still at its {@linkplain Store#isAtRecordedLocation recorded location} may skip a peer
 * that it can't reach. We call any other store <i>moved</i>, also a new one, or one that gets peers
 * after it has only {@linkplain #forgetLocationIfAlone run alone}. A moved store must also connect
 * to every peer, so that they remember it instead of the store that it replaces.
 *
 * <p>{@link #decide} computes the {@link Status} from the probes' results. A process starts in
 * {@code PROBING}, and may pass through several rows at once:
 *
 * <pre>
 * from        to          when
 * PROBING     CONNECTING  every peer has verified the store, or may be skipped
 * CONNECTING  RUNNING     a moved store has connected to every peer; any other, at once
 * RUNNING     CONNECTING  a process of another system runs under a peer's name, until it is gone
 * any         PROBING     a peer is connected to a duplicate of this process, until that is gone
 * any         STALE       a peer remembers something that the store lacks
 * STALE       PROBING     that same peer has verified the store after all
 * </pre>
 *
 * <p>A probe has a connection of its own, which any process may open to any other. The peer records
 * nothing, so a probe from a stale store does no harm, and two processes that are both still
 * probing can verify each other. A running process keeps probing the peers that should dial it but
 * don't, because they may be connected to a duplicate.
 *
 * <p>A crash leaves only the {@linkplain Peer#staleReport reports of a stale store} behind. They
 * are durable, so a restart doesn't help, even if the peer is offline by then. A restore changes
 * nothing here, because it proves nothing about the store.
 */
public final class StartupCheck {

  /** How long a call waits for the check, and a process before it warns, in nanoseconds. */
  public static final long WAIT_TIMEOUT = Duration.ofSeconds(10).toNanos();

  /** How often a running process probes a disconnected peer, in nanoseconds. */
  private static final long REFRESH_INTERVAL = Duration.ofSeconds(5).toNanos();

  /**
   * A process of another system counts as gone once it hasn't been seen for this many nanoseconds.
   * If it were still running, it would have dialed several times by then, because it {@linkplain
   * Link#hurry hurries}.
   */
  private static final long OTHER_SYSTEM_TIMEOUT = 4 * Backoff.SHORT_PAUSE;

  /** What a peer has last said about this process. */
  private enum Answer {
    /** Nothing yet. */
    NONE,
    /** The peer can't be reached, or its own store is too old to verify ours. */
    ABSENT,
    /** The peer is running, so it may remember something, but it has refused to say. */
    REFUSED,
    /** The peer hasn't added this process yet, or has added one that this process lacks. */
    OTHER_PEERS,
    /** The peer is connected to another process with this process's name. */
    OCCUPIED,
    /** The peer remembers something that the store lacks. */
    STALE,
    /** The store has everything that the peer remembers. */
    VERIFIED
  }

  /**
   * What this process knows about one peer.
   *
   * @param remark the details of the answer, in a few words for people
   * @param hasMet whether the two have been connected since this process started
   * @param hasOtherSystem whether a process of another system is running under the peer's name
   */
  private record ProbeResult(
      String peer, Answer answer, String remark, boolean hasMet, boolean hasOtherSystem) {}

  /**
   * The outcome of {@link #decide}.
   *
   * @param awaited the peers that keep the process from the next state
   * @param causes those peers, each with its cause, for people
   */
  private record Decision(State state, List<String> awaited, String causes) {}

  private final NodeContext<?, ?> context;
  private final Links links;

  /**
   * The probes by the peer's name. If the process looks for a duplicate of itself, there is also
   * one under its own name.
   */
  private final Map<String, Probe> probes = new TreeMap<>();

  /**
   * Whether the store isn't at its recorded location. It stays moved until {@link #recordLocation}.
   */
  private boolean isMoved;

  /** Whether the process has left {@code PROBING} before. From then on, peers may come and go. */
  private boolean wasVerified;

  private List<String> awaited = List.of();

  /** When to warn that the process is still waiting; {@code NEVER} if it isn't. */
  private long warnAt = NEVER;

  // The last warning of each kind, so that the log doesn't repeat it.
  private String lastWaitWarning = "";
  private String lastWayOut = "";

  public StartupCheck(NodeContext<?, ?> context, Links links) {
    this.context = context;
    this.links = links;
    NodeConfig.Probes wanted = context.config().probes();
    for (String name : context.topology().names()) {
      if (!name.equals(context.name()) || wanted == NodeConfig.Probes.PEERS_AND_DUPLICATE) {
        probes.put(name, new Probe(name));
      }
    }
    isMoved = !context.store().isAtRecordedLocation();
    wasVerified = wanted == NodeConfig.Probes.SKIPPED;
  }

  // The decision.

  private static Decision decide(boolean isMoved, boolean wasVerified, List<ProbeResult> results) {
    Decision decision =
        ifAny(State.STALE, results, peer -> peer.answer == Answer.STALE ? peer.remark : null);
    if (decision == null) {
      decision = ifAny(State.PROBING, results, peer -> whyProbing(peer, isMoved, wasVerified));
    }
    if (decision == null) {
      decision = ifAny(State.CONNECTING, results, peer -> whyConnecting(peer, isMoved));
    }
    return decision == null ? new Decision(State.RUNNING, List.of(), "") : decision;
  }

  private static @Nullable String whyProbing(
      ProbeResult peer, boolean isMoved, boolean wasVerified) {
    return switch (peer.answer) {
      case OCCUPIED -> "connected to another process with this name: stop one of the two";
      case NONE -> wasVerified ? null : "no answer yet";
      case REFUSED -> wasVerified ? null : peer.remark + "; stop it if that lasts";
      case OTHER_PEERS -> wasVerified ? null : peer.remark;
      case ABSENT -> wasVerified || !isMoved ? null : peer.remark;
      case VERIFIED, STALE -> null;
    };
  }

  private static @Nullable String whyConnecting(ProbeResult peer, boolean isMoved) {
    if (peer.hasOtherSystem) {
      return "a process of another system has this name: stop the system that is left over";
    }
    return isMoved && !peer.hasMet ? "not connected yet" : null;
  }

  /** Returns this state if any peer gives a cause for it; otherwise, {@code null}. */
  private static @Nullable Decision ifAny(
      State state, List<ProbeResult> results, Function<ProbeResult, @Nullable String> causeOf) {
    List<String> awaited = new ArrayList<>();
    Map<String, List<String>> byCause = new LinkedHashMap<>();
    for (ProbeResult result : results) {
      String cause = causeOf.apply(result);
      if (cause != null) {
        awaited.add(result.peer);
        byCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(result.peer);
      }
    }
    String causes =
        byCause.entrySet().stream()
            .map(each -> String.join(", ", each.getValue()) + " (" + each.getKey() + ")")
            .collect(Collectors.joining(" and "));
    return awaited.isEmpty() ? null : new Decision(state, List.copyOf(awaited), causes);
  }

  /** Decides anew, and sets the {@link Status}. Call this whenever a result may have changed. */
  public void review(PeerSet peers) {
    List<ProbeResult> results = new ArrayList<>();
    for (Probe probe : probes.values()) {
      if (!probe.isForDuplicate()) {
        results.add(probe.result(peers.get(probe.name)));
      } else if (probe.answer != Answer.ABSENT) {
        String remark = "already running with another store";
        results.add(new ProbeResult(probe.name, Answer.REFUSED, remark, true, false));
      }
    }
    Decision decision = decide(isMoved, wasVerified, results);
    context
        .status()
        .set(
            decision.state(),
            switch (decision.state()) {
              case STALE -> whyStale(peers);
              case PROBING, CONNECTING -> whyWaiting(decision, peers);
              case RUNNING -> "";
            });
    awaited = decision.awaited();
    wasVerified |= context.status().mayConnect();
  }

  /** Returns the peers that keep the process from running, sorted by name. */
  public List<String> awaited() {
    return awaited;
  }

  /**
   * Records a moved store's location once it has passed the check, so that its next start may skip
   * peers that are down. This follows each commit, so the peers' handshakes are durable by then.
   */
  public void recordLocation() throws Store.StoreException {
    if (isMoved && context.status().isRunning()) {
      context.store().recordLocation();
      isMoved = false;
    }
  }

  /**
   * Makes a store count as moved if it has met no peer, and gets new ones. A process without peers
   * passes the check at once, so its recorded location proves nothing: a lost store that was once
   * started alone could skip the peers that know better. Call this before the new peers are
   * committed, or a crash would leave a store that has both them and its location.
   */
  public void forgetLocationIfAlone(Store store, Membership membership, PeerSet peers)
      throws Store.StoreException {
    if (!isMoved && !membership.justAdded().isEmpty() && hasMetNoPeer(peers)) {
      isMoved = store.forgetLocation();
    }
  }

  // What the peers say, in answer to a probe or in a handshake.

  /**
   * Returns the peer that has sent this hello, or refuses the sender and returns {@code null}. If
   * the sender has the name of a disconnected peer, but belongs to another system, this process
   * confirms nothing until that sender is gone.
   */
  @Nullable Peer admit(Session session, Hello hello, Hellos hellos, long now) {
    Peer admitted = hellos.admit(session, hello);
    Introduction sender = hellos.introduction(hello);
    Peer named = sender.peer();
    if (admitted == null && named != null && sender.isOfOtherSystem()) {
      sawOtherSystem(named, now);
    }
    return admitted;
  }

  /** Handles a hello that shows nothing wrong with either store. */
  void verified(Peer peer, Hello hello, long now) {
    // This peer may have reported our store as stale. Clear that report only if its hello says
    // which of our incarnations it last saw, because a peer that doesn't track this would accept
    // any copy. A peer that is stale itself must have seen us at least once. Otherwise, two nodes
    // that had both lost their disks would clear each other.
    if (hello.hasKnown() && (!hello.getOutdated() || hello.getKnown().getIncarnation() > 0)) {
      peer.setStaleReport(null);
    }
    Probe probe = probe(peer.name());
    List<String> unknown = Membership.without(hello.getProcessesList(), context.topology().names());
    if (hello.getOutdated()) {
      probe.heard(Answer.ABSENT, "stale itself", now);
    } else if (isMoved && !unknown.isEmpty()) {
      // The peer lists a node that we don't probe. That node may be the only one that remembers
      // what our store lacks, so a moved store waits until all have the same peers.
      String remark =
          "running with %s as a peer".formatted(Untrusted.line(String.join(", ", unknown)));
      probe.heard(Answer.OTHER_PEERS, remark, now);
    } else {
      probe.heard(Answer.VERIFIED, "", now);
    }
  }

  /** Stores a peer's report that this process's store is stale, and ends all connections. */
  void stale(Peer peer, Peer.StaleReport report, PeerSet peers, long now) {
    boolean wasStale = peers.staleReport() != null;
    probe(peer.name()).heard(Answer.REFUSED, report.reason(), now);
    peer.setStaleReport(report);
    peers.forEach(peers::disconnect);
    if (!wasStale || !lastWayOut.equals(wayOut(peers))) {
      lastWayOut = wayOut(peers);
      context.warn(
          hasMetNoPeer(peers)
              ? new Warning(
                  Warning.Kind.LOST_STATE,
                  "%s was started with an empty store, but %s knows it from before. %s"
                      .formatted(context.name(), peer.name(), lastWayOut))
              : new Warning(
                  Warning.Kind.OUTDATED_STATE,
                  "%s was started from an old copy of its state and has closed all connections: %s. %s"
                      .formatted(context.name(), report.reason(), lastWayOut)));
    }
  }

  /**
   * Handles a peer's refusal of our hello. A joining node remembers nothing about this process, so
   * if it has wrong settings, it only counts as absent, and holds up no running node.
   */
  void refused(Peer peer, Refusal refusal, PeerSet peers, long now) {
    String reason = Untrusted.line(refusal.getReason());
    Probe probe = probe(peer.name());
    switch (refusal.getCode()) {
      case FENCED, OUTDATED ->
          stale(peer, new Peer.StaleReport(StaleCause.MISSING_COMMITS, reason), peers, now);
      case CONNECTED -> probe.heard(Answer.OCCUPIED, reason, now);
      case NOT_A_PEER ->
          probe.heard(
              peer.isJoining() ? Answer.ABSENT : Answer.OTHER_PEERS,
              "running without %s as a peer".formatted(context.name()),
              now);
      case WRONG_IDENTITY ->
          probe.heard(peer.isJoining() ? Answer.ABSENT : Answer.REFUSED, reason, now);
      case NOT_READY ->
          probe.heard(
              Answer.REFUSED, context.config().isLibrary() ? "still starting" : reason, now);
      default -> probe.heard(Answer.REFUSED, reason, now);
    }
    if (refusal.getOtherSystem()) {
      sawOtherSystem(peer, now);
    }
  }

  /** Remembers that a process of another system runs under this peer's name. */
  private void sawOtherSystem(Peer peer, long now) {
    if (!peer.isConnected()) {
      probe(peer.name()).hasOtherSystem = true;
      probe(peer.name()).otherSystemSeen = now;
      probe(peer.name()).link.hurry(now);
      peer.link().hurry(now);
    }
  }

  void connected(Peer peer) {
    probe(peer.name()).hasMet = true;
    probe(peer.name()).hasOtherSystem = false;
    probe(peer.name()).link.backoff().connected();
  }

  void disconnected(Peer peer, long now) {
    probe(peer.name()).lastContact = now;
  }

  // Sending probes, and answering them.

  /** Returns when there is a probe to send, or one to give up on. */
  public long probeDueAt(PeerSet peers) {
    long next = NEVER;
    for (Probe probe : probes.values()) {
      next = Math.min(next, Math.min(probe.link.helloDeadline(), probe.dueAt(peers)));
    }
    return next;
  }

  /** Gives up on overdue probes, and sends those that are due. */
  public void sendProbes(PeerSet peers, long now) {
    for (Probe probe : probes.values()) {
      probe.link.giveUpIfOverdue(now);
      if (probe.dueAt(peers) <= now) {
        Duration timeout = probe.link.dialing(now);
        probe.hasDialed = true;
        // After a miss at one address, the dial is patient: it waits for the next address, even if
        // that is slow.
        boolean isPatient = probe.misses > 0 && probe.misses < probe.addresses();
        links.dial(probe.name, /* isProbe= */ true, isPatient, timeout);
      }
    }
  }

  /** Handles an event on the connection of a probe, whichever side has sent it. */
  void handle(Mail.ConnectionEvent event, Hellos hellos, long now) {
    PeerSet peers = hellos.peers();
    switch (event) {
      case Mail.Connected(Session session, String peer) -> {
        probe(peer).link.connected(session, now);
        probe(peer).open = session;
        hellos.send(session, hellos.to(peer).setQuestion(true));
      }
      case Mail.DialFailed failed ->
          dialFailed(probe(failed.peer()), failed.failure(), hellos, now);
      case Mail.Greeted(Session session, Hello hello) -> {
        hellos.acceptInvitation(hello);
        if (session.dialed() == null) {
          answer(session, hello, hellos, now);
        } else {
          answered(session, hello, hellos, now);
        }
      }
      case Mail.Refused(Session session, Refusal refusal) -> {
        Peer peer = end(session, Answer.REFUSED, peers, now);
        if (peer != null) {
          refused(peer, refusal, peers, now);
          if (peer.link().dials()) { // Otherwise, the peer may just not expect a probe.
            hellos.reportRefusal(session, peer, refusal);
          }
        }
      }
      case Mail.Closed(Session session) -> {
        Peer peer = end(session, Answer.ABSENT, peers, now);
        if (peer != null) {
          probe(peer.name()).heard(Answer.ABSENT, "doesn't answer", now);
        }
        String name = session.dialed();
        if (name != null) {
          probe(name).link.closed(session, true, now);
        }
      }
    }
  }

  private void dialFailed(Probe probe, DialFailure why, Hellos hellos, long now) {
    probe.link.dialFailed(now);
    if (probe.isForDuplicate()) {
      probe.unreachable(now);
    } else if (!links.to(probe.name).hasHello()) {
      probe.unreachable(now);
      hellos.reportUnreachable(hellos.peers().get(probe.name), why);
    }
  }

  /** Judges the answer to a probe of ours. */
  private void answered(Session session, Hello hello, Hellos hellos, long now) {
    Peer peer = end(session, Answer.REFUSED, hellos.peers(), now);
    if (peer == null) {
      return;
    }
    Probe probe = probe(peer.name());
    if (admit(session, hello, hellos, now) == null) {
      Answer answer = peer.isJoining() ? Answer.ABSENT : Answer.REFUSED;
      probe.heard(answer, "another process has its address", now);
      return;
    }
    switch (hellos.judge(peer, hello)) {
      case HelloVerdict.Stale(Peer.StaleReport report) -> stale(peer, report, hellos.peers(), now);
      case HelloVerdict _ when hello.getOccupied() -> probe.heard(Answer.OCCUPIED, "", now);
      case HelloVerdict.OtherEpoch() ->
          probe.heard(
              Answer.ABSENT, hello.getBlank() ? "hasn't joined yet" : "in another epoch", now);
      case HelloVerdict.Refused _ -> probe.heard(Answer.ABSENT, "stale itself", now);
      case HelloVerdict.Welcome _ -> verified(peer, hello, now);
    }
  }

  /**
   * Answers another process's probe. We don't judge our own store by the probe's hello, because the
   * two may be connected, and entries on that connection can have overtaken it.
   */
  private void answer(Session session, Hello probe, Hellos hellos, long now) {
    if (probe.getFrom().equals(probe.getTo()) && hellos.peers().staleReport() != null) {
      // A process with our name is looking for a duplicate. We are stale, so we don't answer.
      // Otherwise, we would hold up the process that has the right store.
      session.close();
      return;
    }
    Peer peer = admit(session, probe, hellos, now);
    if (peer != null) {
      hellos.learnOfRestore(probe);
      boolean isOccupied = peer.isConnected() && peer.isOtherThan(probe);
      hellos.sendLast(session, hellos.to(peer.name()).setOccupied(isOccupied));
      probe(peer.name()).probedBy(probe.getNonce(), peer);
    }
  }

  /**
   * Closes the connection of a probe of ours, and returns the peer whose answer counts. Returns
   * {@code null} if the probe had already ended, or if a handshake has brought a newer hello.
   *
   * @param ifDuplicate the result if the probe has looked for a duplicate of this process. Then it
   *     only matters whether one is there, so this method stores that result, and returns {@code
   *     null}
   */
  private @Nullable Peer end(Session session, Answer ifDuplicate, PeerSet peers, long now) {
    String name = session.dialed();
    if (name == null) {
      return null;
    }
    session.close();
    Probe probe = probe(name);
    if (probe.open != session) {
      return null;
    }
    probe.open = null;
    if (probe.isForDuplicate()) {
      probe.heard(ifDuplicate, "", now);
      return null;
    }
    return links.to(name).hasHello() ? null : peers.get(name);
  }

  private Probe probe(String name) {
    return Objects.requireNonNull(probes.get(name));
  }

  /** The state of the probes to one peer. */
  private final class Probe {
    final String name;

    /** Makes the probes' connections, whichever of the two processes dials for the channels. */
    final Link link = new Link(/* dials= */ true, context.topology().size() - 1);

    /** The connection of a probe that hasn't been answered yet, if any. */
    @Nullable Session open;

    /** How many probes in a row have found the peer absent, up to its number of addresses. */
    int misses;

    Answer answer = Answer.NONE;
    String remark = "";
    long lastContact = context.step().now();
    boolean hasDialed;
    boolean hasMet;
    boolean hasOtherSystem;
    long otherSystemSeen;

    /** The nonce of the process that has last probed us under this name, if any. */
    @Nullable Long lastNonce;

    Probe(String name) {
      this.name = name;
    }

    boolean isForDuplicate() {
      return name.equals(context.name());
    }

    void probedBy(Long nonce, Peer peer) {
      for (Link each : List.of(peer.link(), link)) {
        if (nonce.equals(lastNonce)) {
          each.redialIfUnreachable();
        } else {
          each.peerHasStarted(/* hasStandby= */ addresses() > 1);
        }
      }
      lastNonce = nonce;
    }

    /** Each dial looks up the peer's host names, so this number can change. */
    int addresses() {
      return hasDialed ? links.addresses(name) : 1;
    }

    /**
     * A joining node counts as met. It remembers no earlier store of ours, and it connects only at
     * the end of a rollout, so waiting for it would keep this process down until then.
     */
    ProbeResult result(Peer peer) {
      Peer.StaleReport report = peer.staleReport();
      boolean countsAsMet = hasMet || peer.isJoining();
      return report == null
          ? new ProbeResult(name, answer, remark, countsAsMet, hasOtherSystem)
          : new ProbeResult(name, Answer.STALE, report.reason(), countsAsMet, hasOtherSystem);
    }

    /** Probes quickly while the process waits for this peer, and otherwise only now and then. */
    long dueAt(PeerSet peers) {
      boolean mayConnect = context.status().mayConnect();
      if (isForDuplicate()) {
        return mayConnect ? NEVER : link.dialAt();
      }
      Peer peer = peers.get(name);
      boolean hasVerified = answer == Answer.VERIFIED && peer.staleReport() == null;
      if (peer.link().hasHello()) {
        return NEVER;
      } else if (hasOtherSystem || (!mayConnect && !hasVerified)) {
        return link.dialAt();
      } else if (mayConnect && peer.link().dials()) {
        return NEVER; // Our own dials for the channels bring the same answers.
      }
      // A process that is still waiting confirms nothing anyway, so it gives the peer the time that
      // a handshake may take. In a new system, more probes would only slow the handshakes down.
      long interval = context.status().isRunning() ? REFRESH_INTERVAL : link.backoff().timeout();
      return Math.max(link.dialAt(), lastContact + interval);
    }

    /**
     * Marks the peer as absent. A dial fails only if it has reached no address, so all count as
     * missed.
     */
    void unreachable(long now) {
      misses = addresses();
      heard(Answer.ABSENT, "can't be reached", now);
    }

    /**
     * Stores an answer. A peer with standby nodes has several addresses, and the wrong process may
     * answer at one of them. So the peer counts as absent only after a miss at each address.
     * Otherwise, we could skip a peer that is running, and knows that our store is stale.
     */
    void heard(Answer latest, String details, long now) {
      int all = addresses();
      misses = latest == Answer.ABSENT ? Math.min(misses + 1, all) : 0;
      if (latest != Answer.ABSENT || misses == all) {
        answer = latest;
        remark = details;
      }
      lastContact = now;
      hasOtherSystem &= now - otherSystemSeen < OTHER_SYSTEM_TIMEOUT;
    }
  }

  // What to tell the operator.

  /** Returns when {@link #warnIfWaiting} has work next. */
  public long warningDueAt() {
    return warnAt;
  }

  /** Warns of a long wait, and again whenever its reason has changed. */
  public void warnIfWaiting(long now) {
    warnAt = context.status().isWaiting() ? Math.min(warnAt, now + WAIT_TIMEOUT) : NEVER;
    if (warnAt <= now) {
      warnAt = now + WAIT_TIMEOUT;
      if (!context.status().reason().equals(lastWaitWarning)) {
        lastWaitWarning = context.status().reason();
        context.warn(new Warning(Warning.Kind.WAITING, lastWaitWarning));
      }
    }
  }

  private String whyWaiting(Decision decision, PeerSet peers) {
    String sentence = context.name() + " is waiting for " + decision.causes();
    if (!isMoved || decision.awaited().contains(context.name())) {
      return sentence;
    } else if (probes.values().stream().anyMatch(probe -> probe.answer == Answer.OTHER_PEERS)) {
      return sentence + ". All nodes need the same peers: restart those that lack a name";
    } else if (peers.list().stream()
        .anyMatch(peer -> peer.incarnation() == null && !peer.isJoining())) {
      return sentence + ". Its store is new, so it must meet every peer once: start them";
    } else if (hasMetNoPeer(peers)) {
      return "%s. Its store has only run alone, so it needs every peer's answer: start them, or take them out again. If this is the newest store: %s, and restart"
          .formatted(sentence, context.store().howToTrust());
    }
    return "%s. Its store is new, moved or repaired, so it must meet every peer once: start them. If one is gone for good, and this is the newest store: %s, and restart"
        .formatted(sentence, context.store().howToTrust());
  }

  private String whyStale(PeerSet peers) {
    return "this process was started without its latest state: %s. %s"
        .formatted(Objects.requireNonNull(peers.staleReport()).reason(), wayOut(peers));
  }

  /**
   * Returns what to do about a stale store. If it lacks only incarnations, no peer has seen what
   * was lost, so an operator can accept that. If it lacks a message or a restore, accepting the
   * loss wouldn't help: the peer would report it again.
   */
  private String wayOut(PeerSet peers) {
    if (hasMetNoPeer(peers) || context.store().howToAcceptLoss().isEmpty()) {
      return "Start it with its earlier store. If that is lost, start anew from a saved snapshot";
    }
    boolean lacksOnlyIncarnations =
        peers.list().stream()
            .map(Peer::staleReport)
            .allMatch(report -> report == null || report.cause() == StaleCause.MISSING_INCARNATION);
    return "Put back the newest copy. If there is none, "
        + (lacksOnlyIncarnations
            ? "accept the loss of what no peer has seen: %s, and restart"
                .formatted(context.store().howToAcceptLoss())
            : "start anew from a saved snapshot");
  }

  /**
   * Returns whether this store has never been connected to a peer. That stays true if an empty
   * store is refused and restarted, so the operator gets the same advice each time.
   */
  private static boolean hasMetNoPeer(PeerSet peers) {
    return peers.list().stream().allMatch(peer -> peer.incarnation() == null);
  }
}
