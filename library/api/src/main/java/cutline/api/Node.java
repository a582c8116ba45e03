package cutline.api;

import cutline.api.RefusedException.Reason;
import cutline.api.internal.Adapters;
import cutline.api.internal.ForgottenLists;
import cutline.api.internal.Snapshots;
import cutline.core.SnapshotId;
import cutline.runtime.NodeConfig;
import cutline.runtime.Progress;
import cutline.runtime.RequestSettings;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.DecidedSnapshot;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.JournalSize;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Endpoint;
import cutline.runtime.node.Engine;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.node.NodeDriver;
import cutline.runtime.node.Watchdog;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.runtime.time.Ticker;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node of a distributed system. The node runs an application whose state and messages survive
 * crashes, and can take a consistent snapshot of all nodes without stopping any of them.
 *
 * <pre>{@code
 * try (var node = Cutline.node("Basel", new Warehouse())
 *     .system("warehouses").listen(7101).peers(Map.of("Genoa", "localhost:7102"))
 *     .store(Path.of("basel")).codec(Codec.json(Stock.class, Parcel.class)).start()) {
 *   node.run((warehouse, context) -> warehouse.ship("Genoa", parcel, context)).join();
 *   GlobalSnapshot<Stock, Parcel> snapshot = node.snapshot(Duration.ofSeconds(30)).join();
 * }
 * }</pre>
 *
 * <p>All methods are thread-safe, but the application itself must not call them.
 *
 * <p>After a start, the node confirms nothing until its peers have verified its store; see {@link
 * NodeBuilder#start}. A call waits up to 10 seconds for that, in addition to any timeout of its
 * own, and is then refused with {@link Reason#PEER_OFFLINE}.
 *
 * <p>At most 131,072 calls can be pending, including requests, snapshots and restores. Further ones
 * are refused with {@link Reason#BUSY}.
 *
 * <p>If a future fails with an {@link OutcomeUnknownException}, the call may or may not have taken
 * effect. After any other failure, nothing has changed: either the node has thrown a {@link
 * RefusedException}, or your own code has thrown an exception.
 *
 * @param <S> the type of the application's state
 * @param <M> the type of the application's messages
 * @param <A> the class of the application
 */
@SuppressWarnings("CollectionUndefinedEquality") // Comparing futures by identity is intended.
public final class Node<S, M, A extends Application<S, M>> implements AutoCloseable {

  static final System.Logger LOG = System.getLogger("cutline.api");

  private static final InstantSource CLOCK = InstantSource.system();

  final String name;
  private final A application;
  private final Codec<S, M> codec;
  private final RequestSettings<M> settings;
  private final Store store;
  private final Watchdog watchdog;
  private final Network network;
  private final Engine<S, M> engine;
  private final NodeDriver driver;
  private final PendingCalls<S, M> calls;
  private final SnapshotActions<S, M> snapshotActions;
  private final Snapshots<S, M> snapshots;
  private final Connections connections;
  final Set<String> others;
  final Set<String> services;
  final Gauges gauges = new Gauges();

  Node(
      NodeConfig config,
      A application,
      Codec<S, M> codec,
      RequestSettings<M> settings,
      Store store,
      Watchdog watchdog,
      Network network,
      Transport transport,
      Endpoint endpoint)
      throws Store.StoreException {
    this.name = config.name();
    this.application = application;
    this.codec = codec;
    this.settings = settings;
    this.services = settings.services().keySet();
    this.store = store;
    this.watchdog = watchdog;
    this.others = new TreeSet<>(config.topology().names());
    others.remove(name);
    this.connections = new Connections(name, others, store, watchdog);
    this.network = network;
    Ticker ticker = Ticker.system();
    engine =
        new Engine<>(
            config,
            Adapters.toRuntime(application, settings, CLOCK),
            Adapters.toRuntime(codec),
            store,
            transport,
            new Listener(),
            ticker.nanos());
    calls = new PendingCalls<>(engine);
    snapshotActions = new SnapshotActions<>(engine, watchdog, calls);
    snapshots = new Snapshots<>(snapshotActions, codec, others, () -> UUID.randomUUID().toString());
    watchdog.attach(engine, this::stop);
    endpoint.attach(engine);
    driver = new NodeDriver(name, engine, ticker);
  }

  /**
   * Runs an action on the application while the application isn't handling a message. During a
   * {@link #restore}, every call is refused with {@link Reason#BUSY}.
   *
   * <p>Calls are linearizable, even those that only read. A call completes, with its result or its
   * own exception, only if this process still owned the node's state after the call began. With a
   * {@linkplain NodeBuilder#store(javax.sql.DataSource) database}, that costs a write to it, and
   * across a failover, it needs a synchronous replica.
   *
   * @param action may change the application and send messages, but must not block
   * @return a future with the action's result, which completes once all effects of the action are
   *     durable. If the action throws an exception, its changes are undone and the future fails
   *     with the same exception. If the node stops during the commit, or because the action has
   *     thrown an {@link Error}, the future fails with an {@link OutcomeUnknownException}
   */
  public <T extends @Nullable Object> CompletableFuture<T> call(
      BiFunction<A, Context<M>, T> action) {
    return calls.change(access -> action.apply(application, Adapters.toApi(access, CLOCK)));
  }

  /** Like {@link #call}, for an action without a result. */
  public CompletableFuture<@Nullable Void> run(BiConsumer<A, Context<M>> action) {
    return calls.apply(access -> action.accept(application, Adapters.toApi(access, CLOCK)));
  }

  /**
   * Passes a client's request to {@link Application#onRequest}, unless this node already knows its
   * key. Every repeat gets the first {@linkplain Context#reply reply}, also after a crash or a
   * takeover, for as long as the node {@linkplain NodeBuilder#keepReplies keeps} it. So after a
   * {@link RefusedException} or an {@link OutcomeUnknownException}, repeat the request, at the same
   * node, unless its key is {@linkplain #blockedRequests blocked}. Only a {@link #restore} forgets
   * a key early.
   *
   * @param key chosen by the client, and unique among all clients of this node: 1 to 200 ASCII
   *     characters without spaces, such as a UUID
   * @param message up to 55 KiB when encoded
   * @param timeout how long to wait for the reply, from zero to one day
   * @return a future with the reply, once that is durable. It fails with a {@link
   *     KeyReusedException} if the key came with another message first, with an {@link
   *     IllegalArgumentException} for an invalid key or message, and with the handler's exception
   *     if that throws one. If the timeout, a restore or the node's end comes first, it fails with
   *     an {@link OutcomeUnknownException}
   * @throws IllegalArgumentException if the timeout is out of range
   */
  public CompletableFuture<M> request(String key, M message, Duration timeout) {
    return calls.ask(key, message, timeout);
  }

  /**
   * Returns the reply for a key that this node knows, whatever its message was. Use this after a
   * {@link KeyReusedException}, to tell the client what has become of its first request. The key
   * alone is enough, so first check that it belongs to that client.
   *
   * @param timeout how long to wait if the request has no reply yet, from zero to one day
   * @return a future like that of {@link #request}. If the key is unknown, it fails with a {@link
   *     RefusedException} for the reason {@link Reason#NOT_FOUND}
   * @throws IllegalArgumentException if the timeout is out of range
   */
  public CompletableFuture<M> awaitReply(String key, Duration timeout) {
    return calls.awaitReply(key, timeout);
  }

  /**
   * Returns the requests to services that a {@link #restore} has forgotten at this node. They were
   * made after the snapshot, so the services may have carried them out, but the application no
   * longer knows of them. A request stays in the list until the application makes it again, or
   * {@linkplain Context#settle settles} it.
   *
   * <p>The list may be larger than the heap, so the stream fetches a few requests at a time, and
   * waits for the node to do so. You can settle them meanwhile. If the node refuses, the stream
   * throws the {@link RefusedException}.
   */
  public Stream<ForgottenRequest<M>> forgottenRequests() {
    return ForgottenLists.requests(
        from -> PendingCalls.join(calls.read(access -> access.forgottenRequests(from))), codec);
  }

  /**
   * Returns all {@link #forgottenRequests} at once, oldest first, without their answers.
   *
   * @return a future that fails with a {@link RefusedException} if they don't fit into an eighth of
   *     the heap
   */
  public CompletableFuture<List<Request<M>>> forgotten() {
    return calls.read(access -> ForgottenLists.all(access, codec));
  }

  /**
   * Returns the replies that this node has given to clients, and that a {@link #restore} has
   * forgotten, oldest first. Those clients believe in something that has been undone. A reply
   * leaves the list when its client repeats the request, or at the end of {@link
   * NodeBuilder#keepReplies}. The stream works like that of {@link #forgottenRequests}.
   */
  public Stream<ForgottenReply<M>> forgottenReplies() {
    return ForgottenLists.replies(
        from -> PendingCalls.join(calls.read(access -> access.forgottenReplies(from))), codec);
  }

  /**
   * Deletes the recorded answer of one of the {@link #forgottenRequests}. If the application makes
   * that request again, the node then asks the service, with the same id. The provider may have
   * forgotten the id by then, and carry the request out a second time.
   *
   * @return a future that fails with a {@link RefusedException} if the request is no longer listed
   */
  public CompletableFuture<@Nullable Void> discardAnswer(ForgottenRequest<M> request) {
    return calls.apply(access -> access.discardAnswer(request.number(), request.id()));
  }

  /**
   * Waits until this node is connected to all other nodes. Snapshots and restores need all nodes,
   * and so does the first call on a new store. Use this method if the nodes may start more than 10
   * seconds apart.
   *
   * @return a future that fails with a {@link RefusedException} naming the missing nodes if the
   *     timeout expires
   */
  public CompletableFuture<@Nullable Void> awaitPeers(Duration timeout) {
    return calls.query(Need.NOTHING, () -> connections.awaitAll(calls, timeout));
  }

  /** Returns the names of the nodes that this node is connected to now, sorted. */
  public List<String> connectedPeers() {
    return connections.list();
  }

  /**
   * Takes a snapshot of all nodes in the system, including their keyed state and the messages in
   * flight. This copies all keyed state to this node, and fails if that takes more than a third of
   * the heap. The kept replies stay in the nodes until you {@linkplain GlobalSnapshot#save save}
   * it. If you only want to {@link #restore} the snapshot, use {@link #checkpoint}.
   *
   * @param timeout how long to wait for all nodes, from zero to one day. Once they have answered,
   *     their keyed state may take as long again to arrive
   * @return a future with the complete snapshot. If some nodes don't answer in time or the snapshot
   *     fails, the future fails with a {@link RefusedException} that says why
   */
  public CompletableFuture<GlobalSnapshot<S, M>> snapshot(Duration timeout) {
    return calls.query(
        Need.CURRENT_STATE, () -> snapshots.snapshot(timeout).thenApply(this::recordSnapshotTime));
  }

  /**
   * Takes a {@link #snapshot}, but leaves the keyed state in the nodes' stores. So a checkpoint is
   * cheap even with many keys, but doesn't survive the loss of a store. It decodes nothing, so it
   * also works with a message that can't be decoded.
   *
   * @param timeout how long to wait for all nodes, from zero to one day
   * @return a future with the id for {@link #restore}. If some nodes don't answer in time or the
   *     snapshot fails, the future fails with a {@link RefusedException} that says why
   */
  public CompletableFuture<String> checkpoint(Duration timeout) {
    return calls.query(
        Need.CURRENT_STATE,
        () -> snapshots.checkpoint(timeout).thenApply(this::recordSnapshotTime));
  }

  private <T> T recordSnapshotTime(T result) {
    gauges.lastSnapshot = System.nanoTime();
    return result;
  }

  /**
   * Returns the ids of the snapshots that this node can {@link #restore}, sorted by initiator and
   * then from oldest to newest. A node keeps the last 16 complete snapshots of each initiator. If
   * it has keyed state, timers, requests or services, it keeps the last 16 complete snapshots of
   * all initiators together, or fewer, even none, if more than 100,000 keys are added and removed
   * again between two of them. A restore is refused if another node no longer keeps the snapshot.
   * After a restore, a node may list a snapshot only once it has reconnected to that snapshot's
   * initiator.
   */
  public CompletableFuture<List<String>> restorable() {
    return calls.read(access -> access.restorable().stream().map(TaggedId::toString).toList());
  }

  /**
   * Restores all nodes to a snapshot, including the messages that were in flight. All nodes must be
   * online. While the nodes are preparing for the restore, for at most 30 seconds, they refuse all
   * calls with {@link Reason#BUSY}. If this node stops in the meantime, the other nodes wait until
   * it is running again.
   *
   * @param snapshot one of the ids that {@link #restorable} returns
   * @return a future that completes after the restore. If the snapshot can't be restored, nothing
   *     changes, and the future fails with a {@link RefusedException} that says why
   */
  public CompletableFuture<@Nullable Void> restore(String snapshot) {
    return calls.command(() -> snapshots.restore(snapshot));
  }

  /** Returns the channels to this node that are blocked, sorted by sender. */
  public CompletableFuture<List<BlockedChannel<M>>> blockedChannels() {
    return calls.read(access -> access.blockedMessages().stream().map(Adapters::toApi).toList());
  }

  /**
   * Returns the message that blocks a channel, as its sender has encoded it. Use this to look at a
   * message that can't be decoded, or to keep a copy before you {@link #drop} it. The sender's
   * {@link Codec#decodeMessage} can read the bytes.
   *
   * @param id the message's {@link BlockedChannel#messageId}
   * @return a future that fails with a {@link RefusedException} if there is no such message
   */
  public CompletableFuture<byte[]> blockedBytes(String id) {
    return calls.read(access -> Adapters.bytesOf(id, access.blockedMessages()));
  }

  /**
   * Delivers the message that blocks a channel. The messages that have waited for it follow.
   *
   * @param id the message's {@link BlockedChannel#messageId}
   * @return a future that fails with a {@link RefusedException} if there is no such message, or if
   *     the delivery fails again
   */
  public CompletableFuture<@Nullable Void> retry(String id) {
    return calls.apply(access -> access.retry(id));
  }

  /**
   * Deletes the message that blocks a channel. It is never delivered, and later snapshots don't
   * contain it. If it is a service's answer, its request ends without one, also after a restore.
   *
   * @param id the message's {@link BlockedChannel#messageId}
   * @return a future that fails with a {@link RefusedException} if there is no such message
   */
  public CompletableFuture<@Nullable Void> drop(String id) {
    return calls.apply(access -> access.drop(id));
  }

  /**
   * Deletes the answer that blocks a service's channel, and asks the service again, with the same
   * id. The provider may have forgotten the id by now, and carry the request out a second time.
   *
   * @param id the answer's {@link BlockedChannel#messageId}
   * @return a future that fails with a {@link RefusedException} if there is no such answer
   */
  public CompletableFuture<@Nullable Void> discardAnswer(String id) {
    return calls.apply(access -> access.discardAnswer(id));
  }

  /**
   * Returns the keys of the timers that have stopped or hung a process, each with the reason. Such
   * a timer doesn't fire until you call {@link #retryTimer}, even if it is set to another time. To
   * get rid of it, call {@link Context#cancelTimer}.
   */
  public CompletableFuture<SortedMap<String, String>> blockedTimers() {
    return calls.read(NodeAccess::blockedTimers);
  }

  /**
   * Lets one of the {@link #blockedTimers} fire.
   *
   * @return a future that fails with a {@link RefusedException} if no timer with this key is
   *     blocked
   */
  public CompletableFuture<@Nullable Void> retryTimer(String key) {
    return calls.apply(access -> access.retryTimer(key));
  }

  /**
   * Returns the keys of the clients' requests that have stopped or hung a process, each with the
   * reason. The node refuses such a key with {@link Reason#FAILED} until you call {@link
   * #releaseRequest}, even after a restart or a restore. It remembers at most 10,000 keys.
   */
  public CompletableFuture<SortedMap<String, String>> blockedRequests() {
    return calls.read(NodeAccess::blockedRequests);
  }

  /**
   * Lets one of the {@link #blockedRequests} run when its client next repeats it. Deploy a fix
   * first, or it stops this process, too.
   *
   * @return a future that fails with a {@link RefusedException} if no request with this key is
   *     blocked
   */
  public CompletableFuture<@Nullable Void> releaseRequest(String key) {
    return calls.apply(access -> access.releaseRequest(key));
  }

  /**
   * Returns whether this node can commit calls, without waiting. It can't once it has stopped,
   * while it {@linkplain NodeBuilder#hangTimeout hangs} or waits for its store, if its store is
   * stale, or until its peers have {@linkplain NodeBuilder#start verified} its store. A restore
   * doesn't count as down. If the database stops answering, the node notices within 13 seconds.
   *
   * <p>Use this as a readiness check, not for liveness: restarting the process doesn't end an
   * outage of its database. Don't wait for it before you start the next node of a new system,
   * because new nodes wait for each other.
   */
  public boolean isUp() {
    return !engine.admission().isStopped()
        && !engine.isHalted()
        && !watchdog.isHung()
        && store.waitReason() == null
        && engine.isVerified();
  }

  /**
   * Returns a future that completes after {@link #close}. If the node stops by itself, for example
   * after an {@link Error} in the application, the future fails with a {@link RefusedException}
   * that says why.
   */
  public CompletableFuture<@Nullable Void> ended() {
    return calls.ended();
  }

  /**
   * Stops the node. It refuses the calls that haven't begun with {@link Reason#STOPPED}, and
   * finishes the others, except for snapshots. If your code {@linkplain NodeBuilder#hangTimeout
   * hangs}, its call is undone and refused, too. An outcome stays unknown only if the store doesn't
   * answer within five seconds, or a restore can't finish.
   *
   * <p>The node starts no more attempts to call a {@link Service}. It waits up to 10 seconds for
   * the running ones, and commits their answers. The next process repeats those that take longer,
   * or all of them if you call this on the node's own thread.
   *
   * <p>Unless the node runs {@linkplain NodeBuilder#inMemory in memory}, the next start resumes
   * from its store.
   */
  @Override
  public void close() {
    String reason = name + " is closed";
    engine.admission().stop(reason);
    if (!engine.isEngineThread()) {
      Drain drain = new Drain(engine, watchdog);
      drain.await(() -> !snapshots.isRestoring());
      if (!services.isEmpty()) {
        drain.awaitAttempts();
      }
      drain.await(driver.stop()::isDone);
    }
    end(reason, /* isFailure= */ false, /* freesResources= */ true);
  }

  /**
   * Ends a node that can't continue. With a database, a standby may be waiting, so the node frees
   * its port and its lock at once. With a directory, it keeps both until {@link #close}.
   */
  private void stop(String reason) {
    LOG.log(Level.ERROR, reason);
    end(reason, /* isFailure= */ true, /* freesResources= */ store.isRemote());
  }

  private void end(String reason, boolean isFailure, boolean freesResources) {
    var _ = driver.stop();
    watchdog.close();
    engine.admission().stop(reason);
    OutcomeUnknownException unknown = new OutcomeUnknownException(reason);
    engine.abandon(unknown);
    snapshotActions.abandon(unknown);
    settings.services().values().forEach(service -> service.runner().close());
    store.stopWaiting();
    try (Store freed = freesResources ? store : null) {
      if (freed != null) {
        network.close();
      }
    } finally {
      connections.clear();
      calls.end(reason, isFailure);
    }
  }

  private final class Listener implements NodeListener<S, M> {
    private final LimitedLog problems = new LimitedLog();

    @Override
    public Progress progress() {
      return watchdog.progress();
    }

    @Override
    public void measured(String peer, long backlog, boolean isBlocked) {
      gauges.backlogs.put(peer, backlog);
      gauges.blocked.put(peer, isBlocked);
    }

    @Override
    public void measuredTimers(long earliest) {
      gauges.earliestTimer = earliest;
    }

    @Override
    public void measuredRequests(String service, int unanswered, long oldest) {
      gauges.unanswered.put(service, new Gauges.Unanswered(unanswered, oldest));
    }

    @Override
    public void measuredJournal(JournalSize size) {
      gauges.journal = size;
    }

    @Override
    public void attemptFailed(String service, String id, Throwable cause) {
      String sentence =
          "%s has not answered the request %s, so %s tries again later: %s"
              .formatted(service, id, name, Untrusted.line(cause.toString()));
      boolean isBug = cause instanceof RuntimeException || cause instanceof Error;
      problems.log("service " + service, Level.WARNING, sentence, isBug ? cause : null);
    }

    @Override
    public boolean needsContent(String requestId) {
      return snapshots.needsContent(requestId);
    }

    @Override
    public void decided(String requestId, DecidedSnapshot<S, M> decided) {
      snapshots.decided(requestId, decided);
    }

    @Override
    public void restoreEnded(String requestId, @Nullable String failure) {
      snapshots.restoreEnded(requestId, failure);
    }

    @Override
    public void failed(String what, Exception failure) {
      problems.log(what, Level.ERROR, what, failure);
    }

    @Override
    public void restored(SnapshotId snapshot) {
      LOG.log(Level.INFO, "{0} has restored the snapshot whose id ends in {1}", name, snapshot);
    }

    @Override
    public void membershipChanged(String sentence) {
      problems.log("peers", Level.INFO, sentence, null);
    }

    @Override
    public void connected(String peer) {
      connections.add(peer);
      LOG.log(Level.INFO, "{0} is connected to {1}", name, peer);
    }

    @Override
    public void disconnected(String peer) {
      connections.remove(peer);
      LOG.log(
          Level.INFO,
          "{0} has lost the connection to {1}; new messages wait until {1} is back",
          name,
          peer);
    }

    @Override
    public void warning(Warning warning) {
      problems.log(warning.kind(), Level.WARNING, warning.sentence(), null);
    }

    @Override
    public void crashed(Throwable error) {
      watchdog.recordIfPoison(error);
    }

    @Override
    public void halted(HaltCause cause, String reason) {
      stop(reason);
    }
  }
}
