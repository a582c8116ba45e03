package cutline.runtime.node;

import cutline.runtime.ClientRequest;
import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.Invariant;
import cutline.runtime.NodeConfig;
import cutline.runtime.application.Deliveries;
import cutline.runtime.application.Ticks;
import cutline.runtime.application.Transactions;
import cutline.runtime.application.UserCode;
import cutline.runtime.channel.Links;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.StartupCheck;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.keyed.Cuts;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.Transport;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Turn;
import cutline.runtime.process.status.CallAdmission;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.snapshot.RestoreProtocol;
import cutline.runtime.store.Store;
import cutline.runtime.store.UncheckedStoreException;
import cutline.runtime.time.StepClock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One process: an application, its channels and its part in snapshots. Each {@link #step} has three
 * phases. It {@linkplain #apply applies} what has arrived, {@linkplain #commit commits} the
 * changes, and only then {@linkplain #release releases} messages and answers.
 *
 * <p>An engine has no thread, clock or source of randomness of its own. In production, a {@link
 * NodeDriver} calls {@code step}.
 *
 * <p>A restore replaces the {@link Epoch}. The other objects here last as long as the process, so
 * they get the epoch's parts as arguments, and never keep them. A restore changes only two of them:
 * it rolls the keyed state back, and resets the links.
 */
public final class Engine<S, M> {

  private final NodeAccess<S, M> access = new NodeAccess<>(this);
  private final Answers answers = new Answers();

  /**
   * The successful restores that the listener hasn't been told of yet: a deadline for each request
   * id.
   */
  private final Map<String, Long> unreportedRestores = new TreeMap<>();

  private final NodeContext<S, M> context;
  private final UserCode<S, M> userCode;
  private final Mailbox mailbox;
  private final Links links;
  private final StartupCheck startup;
  private final OwnerCheck ownerCheck;
  private final Calls calls;
  private final Ticks<M> ticks;

  /** The entries may fill most of the heap, so a restore changes them in place. */
  private final KeyedState keyed;

  private Epoch<S, M> epoch;

  /**
   * Creates a process, or resumes it if the store contains its state.
   *
   * @param time the current time, as in {@link #step}
   * @throws Store.StoreException if the store can't be read or belongs to a different process
   */
  public Engine(
      NodeConfig config,
      EngineApplication<S, M> application,
      MessageCodec<S, M> codec,
      Store store,
      Transport transport,
      NodeListener<S, M> listener,
      long time)
      throws Store.StoreException {
    context = NodeContext.of(config, listener, store, time);
    userCode = new UserCode<>(application, new CheckedCodec<>(codec), context.progress());
    mailbox = new Mailbox(/* offersHeartbeats= */ config.isLibrary());
    links = new Links(context, transport, mailbox);
    startup = new StartupCheck(context, links);
    ownerCheck = new OwnerCheck(context);
    calls = new Calls(context, ownerCheck);
    ticks = new Ticks<>(context, userCode);

    context.progress().beginOwnWork();
    LocalProcess local = new LocalProcess(context);
    keyed = new KeyedState(context.store(), newCuts(context), context.nonce());
    epoch = load(local, store.hasAcceptedLoss());
    startup.review(epoch.peers());
    context.status().publish(); // A process without peers has nobody to wait for, so it is up now.
    if (config.isLibrary()) {
      // A node may be a standby that is taking over. It claims the store only after everything has
      // loaded, so that a start that fails doesn't fence a healthy owner. Converting old data
      // comes last, because the version that wrote it can't read the result.
      context.progress().pause();
      store.checkOwner();
      startup.forgetLocationIfAlone(store, local.membership(), epoch.peers());
      keyed.convertRows();
      context.progress().beginOwnWork();
    }
    epoch.finishLoad();
    context.progress().pause();
  }

  private static Cuts newCuts(NodeContext<?, ?> context) throws Store.StoreException {
    Consumer<String> expired =
        id ->
            context.warn(
                new Warning(
                    Warning.Kind.SNAPSHOT_EXPIRED,
                    ("%s can no longer restore snapshot %s, because too many keys have come and"
                            + " gone since: take a new checkpoint, and save snapshots that must last")
                        .formatted(context.name(), id)));
    return new Cuts(context.store(), context.config().snapshots().kept(), expired);
  }

  private Epoch<S, M> load(LocalProcess local, boolean acceptsLoss) throws Store.StoreException {
    return new Epoch<>(
        context,
        userCode,
        links,
        startup,
        keyed,
        work -> mailbox.post(new Mail.Task(work)),
        unreportedRestores,
        local,
        acceptsLoss);
  }

  /**
   * Handles the events in the mailbox and everything that is due.
   *
   * @param time the current monotonic time in nanoseconds; must never decrease
   */
  public void step(long time) {
    step(time, StepClock.NONE);
  }

  /** Leaves the remaining work to later steps when {@code clock} says so. */
  void step(long time, StepClock clock) {
    if (isHalted()) {
      return;
    }
    context.step().begin(time, clock);
    context.progress().blameStepOn(null);
    try {
      runRounds(time);
    } catch (UncheckedStoreException e) {
      halt(HaltCause.STORE, "its store has failed: " + e.getMessage());
    }
    context.progress().pause();
  }

  private void runRounds(long time) {
    boolean takesMail = true;
    while (apply(takesMail, time) && commit(time)) {
      release(time);
      RestoreProtocol.State.Decided restore = epoch.snapshots().restores().decision();
      if (restore == null || !startNextEpoch(restore)) {
        break;
      }
      // The new epoch first dials the peers and, unless it pauses, delivers the messages that were
      // in flight. New mail waits for the next step, so that calls come after those messages.
      takesMail = false;
    }
  }

  /** Returns when {@link #step} must be called next, even if nothing arrives in the mailbox. */
  public long nextStep() {
    long now = context.step().now();
    long next = epoch.dueAt(now);
    next = Math.min(next, calls.dueAt(now));
    next = Math.min(next, ticks.dueAt(epoch.transactions()));
    next = Math.min(next, startup.warningDueAt());
    next = Math.min(next, ownerCheck.dueAt());
    next = Math.min(next, epoch.transactions().events().dueAt());
    next = Math.min(next, epoch.peers().dueAt());
    return Math.min(next, dialDueAt());
  }

  private long dialDueAt() {
    return Math.min(startup.probeDueAt(epoch.peers()), epoch.handshakes().dueAt());
  }

  /**
   * The first phase: handles what has arrived, and what is due. All of that changes only memory and
   * the store's batch. Returns whether the engine is still running.
   *
   * <p>The step takes all its mail, so nothing waits behind another kind of work. Whatever calls
   * the application joins the queue of its kind, and runs in that kind's {@link Turn}. The
   * snapshots' work comes last, because it acts on what the step has brought, such as the last
   * report of a snapshot.
   */
  private boolean apply(boolean takesMail, long now) {
    Transactions<S, M> transactions = epoch.transactions();
    context.step().beginRound();
    epoch.beginStep(now);
    calls.runSuspect(transactions.invoker(), now);
    // A timer fires only once it is committed. If one had to wait for the last commit, fire it
    // before the mail: a call could set it again, and it would wait forever.
    if (transactions.timers().hasWaitedForCommit()) {
      transactions.timers().runDue(now);
    }
    if (takesMail) {
      mailbox.drain(this::preview, item -> handle(item, now));
    }
    if (isHalted()) {
      return false;
    }
    epoch.inboxes().runDue(now);
    calls.runDue(transactions.invoker(), now);
    ticks.runDue(transactions, now);
    transactions.runDue(now);
    epoch.inboxes().failStalledSnapshots(now);
    epoch.snapshots().runDue(now);
    startup.warnIfWaiting(now);
    return !isHalted();
  }

  private void preview(Mail item) {
    if (item instanceof Mail.Call call && call.trigger() instanceof ClientRequest request) {
      epoch.transactions().clients().expect(request.key());
    }
  }

  private void handle(Mail item, long now) {
    switch (item) {
      case Mail.Arrived arrived -> epoch.inboxes().arrived(arrived, now);
      case Mail.Call call -> calls.arrived(call, epoch.transactions().invoker(), now);
      case Mail.Task task -> task.work().run();
      case Mail.ConnectionEvent event -> {
        boolean wasProbing = !context.status().mayConnect();
        epoch.handshakes().handle(event, now);
        if (wasProbing) {
          // This event may have ended the start-up check. The stored messages have waited for that,
          // and must go before the calls that follow in the mailbox.
          epoch.inboxes().runDue(now);
        }
      }
    }
  }

  /**
   * The second phase: makes all of the step's changes durable, as one batch. Returns whether they
   * are. They aren't if the commit can wait for a later step, or if the engine has stopped.
   */
  private boolean commit(long now) {
    List<Runnable> waiting = context.afterCommit().list();
    boolean hasApplicationChanged;
    try {
      hasApplicationChanged = epoch.transactions().save();
    } catch (Error e) {
      answers.blameAll(waiting); // Any of the step's calls may have made the state unencodable.
      throw e;
    }
    if ((!hasApplicationChanged && mayPostponeCommit(now)) || !answers.beginCommit(waiting)) {
      return false;
    }
    try {
      write(now);
      startup.recordLocation();
    } catch (Store.StoreException e) {
      halt(HaltCause.STORE, "its state could not be made durable: " + e.getMessage());
      return false;
    }
    answers.committed();
    return true;
  }

  /**
   * Returns whether nothing depends on a commit yet. That way, the markers of a snapshot don't each
   * cause a separate commit.
   */
  private boolean mayPostponeCommit(long now) {
    return !epoch.snapshots().restores().isDecided()
        && ownerCheck.dueAt() > now
        && epoch.peers().mayWait(now)
        && !context.afterCommit().isAwaited()
        && epoch.transactions().events().mayWait(now)
        && dialDueAt() > now;
  }

  private void write(long now) throws Store.StoreException {
    PeerSet peers = epoch.peers();
    BufferedStore store = context.store();
    epoch.transactions().events().save();
    epoch.snapshots().participant().save();
    if (!store.isEmpty() || peers.isChanged()) {
      peers.save(store, epoch.machine());
      long start = context.step().clock().elapsed();
      store.commit();
      context.step().committedIn(context.step().clock().elapsed() - start);
      context.progress().blameStepOn(null); // The next process won't repeat what is committed.
      peers.committed();
      keyed.committed();
      ownerCheck.proved();
    } else if (ownerCheck.dueAt() <= now) {
      store.checkOwner();
      ownerCheck.proved();
    }
  }

  /**
   * The last phase: sends entries and acknowledgements, dials, and runs the actions that were
   * waiting for the commit.
   *
   * <p>All of these wait for the disk, because after a crash, this process resumes from its last
   * commit, while others remember what it has told them. If they left any earlier:
   *
   * <ul>
   *   <li>A message could count twice. The receiver gets $10, but the sender restarts with the $10
   *       still in its balance, and gives the entry's number to another message.
   *   <li>An acknowledgement could lose a message. The sender deletes its copy, and the receiver
   *       restarts without having applied it.
   *   <li>A marker could announce a cut that the crash erases. The process would record its state
   *       again later, after sending messages that its peers count as sent after the cut.
   *   <li>A vote for a restore, or an answer to a caller, could be a promise that the process has
   *       forgotten.
   * </ul>
   *
   * <p>A crash between the commit and this phase does no harm to the channels: their entries are in
   * the store and are sent after the restart, and receivers ignore numbers that they already have.
   * The price is the latency of one commit, which everything in a step shares.
   */
  private void release(long now) {
    Invariant.check(context.store().isEmpty(), "nothing leaves a process before its commit");
    Deliveries<?> deliveries = epoch.transactions().deliveries();
    for (Peer peer : epoch.peers()) {
      peer.transmit(now, deliveries.stopReason(peer.name()));
      context.listener().measured(peer.name(), peer.backlog(), deliveries.isBlocked(peer.name()));
    }
    startup.sendProbes(epoch.peers(), now);
    epoch.handshakes().runDue(now);
    context.status().publish();
    context.listener().measuredTimers(keyed.timers().earliest());
    for (Runnable action : context.afterCommit().take()) {
      context.progress().beginOwnWork();
      action.run();
    }
    epoch.transactions().measure();
    answers.forget();
  }

  /**
   * Restores this process to its part of a snapshot, with empty logs. Returns whether the engine is
   * still running.
   */
  private boolean startNextEpoch(RestoreProtocol.State.Decided restore) {
    RestoreProtocol.Attempt attempt = restore.attempt();
    try {
      epoch.transactions().beforeRestore();
      StoredProcess.restore(
          context.store(),
          attempt.snapshot(),
          attempt.epoch(),
          attempt.id(),
          0,
          restore.requestId());
      Epoch<S, M> next = load(new LocalProcess(context), /* acceptsLoss= */ false);
      next.finishLoad();
      epoch.end(restore);
      epoch = next;
      if (context.config().isLibrary() && !restore.requestId().isEmpty()) {
        next.transactions().pause().beginAnnouncement(context.step().now());
      }
    } catch (Store.StoreException e) {
      halt(HaltCause.STORE, "a restore could not be made durable: " + e.getMessage());
      return false;
    }
    context.afterCommit(() -> context.listener().restored(attempt.snapshot()));
    return !isHalted();
  }

  /**
   * Runs an action between two messages, on the thread that drives this engine. This method is
   * thread-safe. If the action throws an exception, everything that the action did is undone.
   *
   * @param need what the call needs from the process. If that is missing, the call fails with an
   *     {@link EngineRefusedException}, after up to 10 seconds during the start-up check
   * @return a future that completes once everything that the result depends on is durable, or fails
   *     with the refusal or the action's exception. If the engine stops first, only {@link
   *     #abandon} may complete it
   */
  public <T extends @Nullable Object> CompletableFuture<T> call(
      Need need, Function<NodeAccess<S, M>, T> action) {
    return call(need, null, action);
  }

  /** Like {@link #call(Need, Function)}, for an action that handles a client's request. */
  public <T extends @Nullable Object> CompletableFuture<T> call(
      Need need, @Nullable ClientRequest request, Function<NodeAccess<S, M>, T> action) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    mailbox.post(
        new Mail.Call(
            need,
            request,
            () -> context.afterCommit(new Answers.Answer<>(answer, action.apply(access))),
            answer::completeExceptionally,
            () -> answers.blame(answer)));
    return answer;
  }

  /**
   * Like {@link #call}, for an action that needs nothing, and that nobody waits for. Its exception
   * goes to {@link NodeListener#failed}.
   */
  public void post(Consumer<NodeAccess<S, M>> action) {
    mailbox.post(
        new Mail.Call(
            Need.NOTHING,
            null,
            () -> action.accept(access),
            failure -> context.listener().failed("an action was undone", failure),
            () -> {}));
  }

  /** Returns whether the caller is on the thread that ran the latest {@link #step}. */
  public boolean isEngineThread() {
    return context.step().isOnItsThread();
  }

  /** Returns the current epoch. Only the engine's thread may use it. */
  Epoch<S, M> epoch() {
    context.step().requireItsThread();
    return epoch;
  }

  NodeContext<S, M> context() {
    context.step().requireItsThread();
    return context;
  }

  List<String> awaitedPeers() {
    context.step().requireItsThread();
    return startup.awaited();
  }

  /** Returns whether the process has passed the start-up check. Any thread may ask. */
  public boolean isVerified() {
    return context.status().wasRunningAtCommit();
  }

  /** Returns the object that decides whether a call is refused. */
  public CallAdmission admission() {
    return context.admission();
  }

  /** Returns whether this engine has stopped for good. */
  public boolean isHalted() {
    return mailbox.isClosed();
  }

  /**
   * For the test kit: returns the entries that the current call has changed so far, by their map's
   * name, a space and their key. A removed entry is {@code null}.
   */
  public Map<String, @Nullable Object> keyedChanges() {
    return epoch.transactions().sender().keyedChanges();
  }

  /** Sets an action that tells the driver of new mail. It runs on the thread that brings it. */
  public void onMail(Runnable action) {
    mailbox.onPost(action);
  }

  /** Returns whether anything has arrived that the next {@link #step} must handle. */
  public boolean hasMail() {
    return !mailbox.isEmpty();
  }

  Mailbox mailbox() {
    return mailbox;
  }

  BufferedStore store() {
    return context.store();
  }

  /**
   * Runs the checks that are too slow for production. Call this between steps.
   *
   * @throws AssertionError if an invariant is broken
   */
  public void checkInvariants() {
    if (!isHalted()) {
      epoch.checkInvariants();
    }
  }

  /**
   * Stops this engine from any thread, even if its own is stuck, and ends the calls whose commit
   * has begun. Any call that is still pending afterwards never takes effect.
   *
   * @param unknownOutcome what a call fails with if its commit has begun, but hasn't succeeded
   */
  public void abandon(RuntimeException unknownOutcome) {
    mailbox.close();
    context.progress().abandon();
    answers.close(unknownOutcome);
  }

  /** Stops this engine after an error in a step. */
  void crash(Throwable error) {
    try {
      context.listener().crashed(error);
    } finally {
      halt(
          HaltCause.BUG,
          "there is a bug in Cutline or in the application: " + Untrusted.line(error.toString()));
    }
  }

  /** Stops this engine for good. Uncommitted changes are lost, and nothing more is sent. */
  void halt(HaltCause cause, String reason) {
    if (!isHalted()) {
      mailbox.close();
      epoch.peers().forEach(Peer::disconnect);
      context.listener().halted(cause, context.name() + " stops: " + reason);
    }
  }
}
