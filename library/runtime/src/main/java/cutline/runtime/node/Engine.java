package cutline.runtime.node;

import cutline.runtime.EngineApplication;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.NodeConfig;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Peer;
import cutline.runtime.encoding.MessageCodec;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.network.Transport;
import cutline.runtime.process.BufferedStore;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.status.CallAdmission;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.snapshot.RestoreProtocol;
import cutline.runtime.store.Store;
import cutline.runtime.time.StepClock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One process: an application, its channels and its part in snapshots. Each {@link #step}
 * {@linkplain ApplyPhase applies} what has arrived, {@linkplain CommitPhase commits} the changes,
 * and only then {@linkplain ReleasePhase releases} messages and answers.
 *
 * <p>An engine has no thread, clock or source of randomness of its own. In production, a {@link
 * NodeDriver} calls {@code step}.
 */
public final class Engine<S, M> {

  private final NodeAccess<S, M> access = new NodeAccess<>(this::currentComponents);
  private final NodeContext<S, M> context;
  private final Transport transport;
  private final Mailbox mailbox = new Mailbox();
  private final Answers answers = new Answers();
  private final long nonce;

  // A restore replaces the components, and the phases that work on them.
  private Components<S, M> components;
  private ApplyPhase apply;
  private CommitPhase commit;
  private ReleasePhase release;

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
    this.context =
        NodeContext.of(config, application, new CheckedCodec<>(codec), listener, store, time);
    this.transport = transport;
    this.nonce = config.random().getAsLong();
    context.progress().beginOwnWork();
    load(null);
    context.progress().pause();
  }

  private void load(@Nullable Components<S, M> earlier) throws Store.StoreException {
    components = Components.load(context, transport, mailbox, nonce, earlier);
    apply = new ApplyPhase(components);
    commit = new CommitPhase(components, answers);
    release = new ReleasePhase(components, answers);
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
    if (!isHalted()) {
      context.step().begin(time, clock);
      context.progress().beginOwnWork();
      runPhases(mailbox, time);
      context.progress().pause();
    }
  }

  private void runPhases(Mailbox mail, long now) {
    apply.run(mail, now);
    try {
      if (isHalted() || !commit.run(now)) {
        return;
      }
    } catch (Store.StoreException e) {
      halt(HaltCause.STORE, "its state could not be made durable: " + e.getMessage());
      return;
    }
    release.run(now);
    RestoreProtocol.State.Decided decision = components.restores().decision();
    if (decision != null) {
      startEpoch(decision, now);
    }
  }

  /** Restores this process to its part of a snapshot, with empty logs. */
  private void startEpoch(RestoreProtocol.State.Decided decision, long now) {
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
      load(before);
    } catch (Store.StoreException e) {
      halt(HaltCause.STORE, "a restore could not be made durable: " + e.getMessage());
      return;
    }
    components.takeOver(before, decision);
    context.afterCommit(() -> context.listener().restored(attempt.snapshot()));
    // Delivers the messages that were in flight, and dials the peers, before it takes any new mail.
    if (!isHalted()) {
      runPhases(new Mailbox(), now);
    }
  }

  /** Returns when {@link #step} must be called next, even if nothing arrives in the mailbox. */
  public long nextStep() {
    long now = context.step().now();
    return Math.min(apply.dueAt(now), Math.min(commit.dueAt(), release.dueAt(now)));
  }

  /**
   * Runs an action between two messages, on the thread that drives this engine. This method is
   * thread-safe. If the action throws an exception, everything that the action did is undone.
   *
   * @param need what the call needs from the process. If that is missing, the call fails with an
   *     {@link EngineRefusedException}, after up to 10 seconds if the peers may yet vouch
   * @return a future that completes once everything that the result depends on is durable, or fails
   *     with the refusal or the action's exception. If the engine stops first, only {@link
   *     #abandon} may complete it
   */
  public <T extends @Nullable Object> CompletableFuture<T> call(
      Need need, Function<NodeAccess<S, M>, T> action) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    mailbox.post(
        new Mail.Call(
            need,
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
            () -> action.accept(access),
            failure -> context.listener().failed("an action was undone", failure),
            () -> {}));
  }

  /** Returns whether the caller is on the thread that ran the latest {@link #step}. */
  public boolean isEngineThread() {
    return context.step().isOnItsThread();
  }

  private Components<S, M> currentComponents() {
    context.step().requireItsThread();
    return components;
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
    components.trust().awaitRival();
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
