package cutline.runtime.node;

import static cutline.runtime.Invariant.check;

import cutline.runtime.CallGuard;
import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.HaltCause;
import cutline.runtime.MessageCodec;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeListener;
import cutline.runtime.Progress;
import cutline.runtime.Store;
import cutline.runtime.Transport;
import cutline.runtime.Untrusted;
import cutline.runtime.application.UndeliveredMessages;
import cutline.runtime.channel.BufferedStore;
import cutline.runtime.channel.Link;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.NodeContext;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.channel.Standing;
import cutline.runtime.snapshot.RestoreProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One process: an application, its channels and its part in snapshots. Each {@link #step} handles
 * what has arrived, commits, and only then sends anything.
 *
 * <p>An engine has no thread, clock or source of randomness of its own. In production, a {@link
 * NodeDriver} calls {@code step}.
 */
public final class Engine<S, M> {

  /**
   * Delay before the next {@link EngineApplication#tick} after a call that has thrown an exception.
   */
  private static final long TICK_RETRY_DELAY = Duration.ofSeconds(1).toNanos();

  /** Tasks yield to other work after a multiple of this many. */
  private static final int TASK_STRIDE = 256;

  /**
   * A handshake takes several steps, and times out if a slow handler fills each of them. So if a
   * peer is disconnected after a very slow step, deliveries, ticks and timers pause for this many
   * nanoseconds, which lets a handshake finish.
   */
  private static final long PAUSE_TIME = 2 * Link.MAX_REDIAL_DELAY;

  /** How long a process with a remote store may go without checking that it still owns it. */
  private static final long OWNER_CHECK_INTERVAL = Duration.ofSeconds(3).toNanos();

  private final NodeAccess<S, M> access = new NodeAccess<>(this::currentComponents);
  private final NodeContext<S, M> context;
  private final Transport transport;
  private final Mailbox mailbox = new Mailbox();
  private final Gate gate = new Gate();
  private final Answers answers = new Answers();
  private final long nonce;
  private Components<S, M> components;
  private EntryDispatcher dispatcher;
  private boolean isResumed;
  private long tickRetryAt = Long.MIN_VALUE;
  private long now;

  /** Until then, no message is delivered, and no tick runs; see {@link #PAUSE_TIME}. */
  private long pausedUntil = Long.MIN_VALUE;

  /** When to check that this process owns its store; {@code Long.MAX_VALUE} if it always does. */
  private long ownerCheckAt = Long.MAX_VALUE;

  private volatile @Nullable Thread thread;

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
    Progress progress = listener.progress();
    progress.begin(null);
    this.context =
        new NodeContext<>(
            config,
            config.topology().index(config.name()),
            application,
            new CheckedCodec<>(codec),
            access,
            listener,
            listener.observer(),
            progress,
            new BufferedStore(store, progress),
            new ArrayList<>());
    this.transport = transport;
    this.now = time;
    this.nonce = config.random().getAsLong();
    this.components = Components.load(context, nonce, null, now);
    this.dispatcher = new EntryDispatcher(components);
    progress.pause();
  }

  /**
   * Runs an action between two messages, on the thread that drives this engine. This method is
   * thread-safe. If the action throws an exception, everything that the action did is undone, and
   * {@link NodeListener#failed} is called.
   */
  public void post(Consumer<NodeAccess<S, M>> action) {
    mailbox.post(
        new Mail.Task(
            () -> action.accept(access),
            failure -> context.listener().failed("an action was undone", failure),
            false));
  }

  /**
   * Like {@link #post}, but returns a result. The future completes once everything that the result
   * depends on is durable. If {@code question} throws an exception, the future fails with the same
   * exception. If the engine stops first, only {@link #abandon} may complete the future.
   */
  public <T extends @Nullable Object> CompletableFuture<T> call(
      Function<NodeAccess<S, M>, T> question) {
    return enqueue(question, false);
  }

  /**
   * Like {@link #call}, for anything that a user may rely on. Such a request runs only while the
   * process may trust its store. It waits up to 10 seconds for the peers to vouch, and then fails
   * with an {@link EngineRefusedException}.
   */
  public <T extends @Nullable Object> CompletableFuture<T> request(
      Function<NodeAccess<S, M>, T> action) {
    return enqueue(action, true);
  }

  private <T extends @Nullable Object> CompletableFuture<T> enqueue(
      Function<NodeAccess<S, M>, T> question, boolean isRequest) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    mailbox.post(
        new Mail.Task(
            () -> {
              try {
                context.afterCommit(new Answers.Answer<>(answer, question.apply(access)));
              } catch (Error e) {
                answers.blame(answer);
                throw e;
              }
            },
            answer::completeExceptionally,
            isRequest));
    return answer;
  }

  /** Returns whether the caller is on the thread that ran the latest {@link #step}. */
  public boolean isEngineThread() {
    return Thread.currentThread().equals(thread);
  }

  private Components<S, M> currentComponents() {
    if (!isEngineThread()) {
      throw CallGuard.refusal();
    }
    return components;
  }

  /** Returns whether this engine has stopped for good. */
  public boolean isHalted() {
    return mailbox.isClosed();
  }

  /**
   * Converts keyed state that an earlier version has stored, which that version then refuses. So
   * call this once the start has passed every check, and before the first step.
   */
  public void convertStore() throws Store.StoreException {
    components.keyed().convertRows();
  }

  /**
   * For tests and the test kit, whose stores are never lost or copied: skips the questions of a
   * start. Call this before the first step.
   */
  public void assumeVouchedFor() {
    components.trust().assumeVouchedFor();
  }

  /**
   * Makes this process connect to nobody while another one answers under its own name, which the
   * transport must be able to dial. Call this before the first step.
   */
  public void awaitRival() {
    components.trust().awaitRival(now);
  }

  /**
   * For the test kit: returns the entries that the current call has changed so far, by their map's
   * name, a space and their key. A removed entry is {@code null}.
   */
  public Map<String, @Nullable Object> keyedChanges() {
    return components.invoker().keyedChanges();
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
   * Handles the events in the mailbox and everything that is due.
   *
   * @param time the current monotonic time in nanoseconds; must never decrease
   */
  public void step(long time) {
    step(time, StepClock.NONE);
  }

  /** Leaves the remaining work to later steps when {@code clock} says so. */
  void step(long time, StepClock clock) {
    // A flood of tasks must leave time for the entries that are waiting.
    IntPredicate mustYield =
        tasks ->
            tasks % TASK_STRIDE == 0
                ? clock.isOutOfTime() || dispatcher.inboxes().hasWork()
                : clock.isOverdue(0);
    step(time, () -> mailbox.drain(mustYield, this::handle), clock);
  }

  /** For tests: handles this mail instead of the mailbox's. */
  void step(long time, List<Mail> mail) {
    step(
        time,
        () -> mail.stream().takeWhile(unused -> !isHalted()).forEach(this::handle),
        StepClock.NONE);
  }

  private void step(long time, Runnable applyMail, StepClock clock) {
    if (isHalted()) {
      return;
    }
    context.progress().begin(null);
    work(time, applyMail, clock);
    context.progress().pause();
  }

  private void work(long time, Runnable applyMail, StepClock clock) {
    now = time;
    thread = Thread.currentThread();
    dispatcher.inboxes().beginStep(now < pausedUntil, context.store().waitsForDisk(), clock);
    components.invoker().at(now);
    if (!isResumed) {
      isResumed = true;
      components.resume(now, clock);
    }
    if (components.timers().hasWaitedForCommit()) {
      fireTimers(clock); // First, or the mail could set such a timer again in every step.
    }

    applyMail.run();
    if (isHalted()) {
      return;
    }
    dispatcher.inboxes().work();
    gate.release(standing(), now, clock, this::run);
    if (nextTick() <= now) {
      tick();
    }
    fireTimers(clock);
    access.rethrowBrokenInvariant();
    pauseIfTooSlow(clock);
    dispatcher.failStalledSnapshots(now);
    components.endStep(now);

    try {
      if (mayPostponeCommit() || !answers.beginCommit(context.afterCommit())) {
        return;
      }
      commit();
      components.trust().recordPlace();
      answers.committed();
    } catch (Store.StoreException e) {
      halt(HaltCause.STORE, "its state could not be made durable: " + e.getMessage());
      return;
    }
    release();
    RestoreProtocol.State.Decided decision = components.restores().decision();
    if (decision != null) {
      startEpoch(decision, clock);
    }
  }

  private void handle(Mail item) {
    switch (item) {
      case Mail.Arrived arrived -> dispatcher.arrived(arrived, now);
      case Mail.Task task -> {
        if (!task.isRequest() || !gate.hold(task, standing(), now)) {
          run(task);
        }
      }
      case Mail.News news -> {
        boolean wasAsking = !standing().mayConnect();
        components.opening(news.isQuestion()).handle(news, now);
        components.handshakes().settle(now);
        if (wasAsking) {
          dispatcher.inboxes().work(); // Stored messages go before the requests that follow.
        }
      }
    }
  }

  private Standing standing() {
    return components.trust().standing();
  }

  private void run(Mail.Task task) {
    if (task.isRequest() && !standing().mayConfirm()) {
      EngineRefusedException refusal = components.trust().refusal();
      context.afterCommit(() -> task.failed().accept(refusal));
      return;
    }
    // A process that has been replaced must not answer from its old state.
    checkOwnerAt(now);
    run(task.action(), task.failed());
  }

  private void checkOwnerAt(long time) {
    ownerCheckAt = context.store().isRemote() ? time : Long.MAX_VALUE;
  }

  /** Runs an action as a call to the application, and returns whether it succeeded. */
  private boolean run(Runnable action, Consumer<Exception> failed) {
    Exception failure = components.invoker().call(null, action);
    if (failure != null) {
      context.afterCommit(() -> failed.accept(failure));
    }
    return failure == null;
  }

  /**
   * Returns the earliest time for a tick or a timer; {@code Long.MAX_VALUE} if none may run for
   * now.
   */
  private long earliestTick() {
    return components.peers().restoring() == null && standing().mayConfirm()
        ? pausedUntil
        : Long.MAX_VALUE;
  }

  private long nextTick() {
    long earliest = Math.max(tickRetryAt, earliestTick());
    return earliest == Long.MAX_VALUE
        ? earliest
        : Math.max(context.application().nextTick(), earliest);
  }

  private void tick() {
    String undone = "a call to the application's tick method was undone";
    if (!run(
        () -> context.application().tick(now, access),
        failure -> context.listener().failed(undone, failure))) {
      tickRetryAt = now + TICK_RETRY_DELAY;
    }
  }

  private void fireTimers(StepClock clock) {
    if (earliestTick() <= now) {
      components.timers().fireDue(now, clock);
    }
  }

  private void pauseIfTooSlow(StepClock clock) {
    if (clock.isVerySlow() && !components.peers().list().stream().allMatch(Peer::isConnected)) {
      pausedUntil = now + clock.elapsed() + PAUSE_TIME;
    }
  }

  /**
   * Saves the application's changes, and returns whether nothing depends on a commit yet. That way,
   * the markers of a snapshot don't each cause a separate commit.
   */
  private boolean mayPostponeCommit() {
    boolean hasApplicationChanged = components.invoker().save();
    boolean isUrgent =
        hasApplicationChanged || components.restores().isDecided() || ownerCheckAt <= now;
    return !isUrgent
        && components.peers().mayWait(now)
        && components.events().mayWait(now)
        && components.nextDial() > now;
  }

  /**
   * Commits all changes as one batch. A commit also proves that this process still owns its store.
   * If that proof is due but nothing has changed, this method asks the store.
   */
  private void commit() throws Store.StoreException {
    PeerSet peers = components.peers();
    BufferedStore store = context.store();
    components.events().save();
    components.snapshots().save();
    if (!store.isEmpty() || peers.isChanged()) {
      peers.save(store, components.machine());
      store.commit();
      peers.committed();
      components.keyed().committed();
    } else if (ownerCheckAt <= now) {
      store.checkOwner();
    } else {
      return;
    }
    checkOwnerAt(now + OWNER_CHECK_INTERVAL);
  }

  /**
   * Sends entries and acknowledgements, and runs the actions that were waiting for the commit.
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
   * <p>A crash between the commit and this method does no harm to the channels: their entries are
   * in the store and are sent after the restart, and receivers ignore numbers that they already
   * have. The price is the latency of one commit, which everything in a step shares.
   */
  private void release() {
    check(context.store().isEmpty(), "nothing leaves a process before its commit");
    transmit();

    List<Runnable> actions = List.copyOf(context.afterCommit());
    context.afterCommit().clear();
    for (Runnable action : actions) {
      context.progress().begin(null);
      action.run();
    }
    answers.forget();
  }

  private void transmit() {
    UndeliveredMessages<M> undelivered = components.undelivered();
    NodeListener<S, M> listener = context.listener();
    for (Peer peer : components.peers()) {
      String name = peer.name();
      peer.transmit(now, undelivered.stopReason(name));
      listener.measured(name, peer.backlog(), undelivered.isBlocked(name));
    }
    components.questions().ask(transport, mailbox, now);
    components.handshakes().dial(transport, mailbox, now);
    listener.measuredSelf(components.keyed().timers().earliest(), standing().mayConfirm());
  }

  /** Restores this process to its part of a snapshot, with empty logs. */
  private void startEpoch(RestoreProtocol.State.Decided decision, StepClock clock) {
    RestoreProtocol.Attempt attempt = decision.attempt();
    Components<S, M> before = components;
    try {
      StoredProcess.restore(
          context.store(),
          attempt.snapshot(),
          attempt.epoch(),
          attempt.id(),
          0,
          decision.request());
      components = Components.load(context, nonce, before, now);
    } catch (Store.StoreException e) {
      halt(HaltCause.STORE, "a restore could not be made durable: " + e.getMessage());
      return;
    }
    components.takeOver(before, decision);
    dispatcher = new EntryDispatcher(components);
    isResumed = false;
    pausedUntil = Long.MIN_VALUE;
    context.afterCommit(() -> context.listener().restored(attempt.snapshot()));
    // Delivers the messages that were in flight, commits the result, and dials the peers.
    step(now, () -> {}, clock);
  }

  /** Returns when {@link #step} must be called next, even if nothing arrives in the mailbox. */
  public long nextStep() {
    long work = dispatcher.inboxes().hasWork() ? Math.max(now, pausedUntil) : Long.MAX_VALUE;
    work = Math.min(work, Math.max(earliestTick(), components.timers().nextAction(now)));
    work = Math.min(work, Math.min(ownerCheckAt, gate.nextAction(standing(), now)));
    return Math.min(nextTick(), work == now ? now : Math.min(work, components.nextDeadline(now)));
  }

  /**
   * Runs the checks that are too slow for production. Call this between steps.
   *
   * @throws AssertionError if an invariant is broken
   */
  public void checkInvariants() {
    if (!isHalted()) {
      components.checkInvariants();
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
      components.peers().forEach(Peer::disconnect);
      context.listener().halted(cause, context.name() + " stops: " + reason);
    }
  }
}
