package cutline.runtime.application;

import cutline.core.SnapshotId;
import cutline.core.SnapshotMachine;
import cutline.runtime.ArrivedMessage;
import cutline.runtime.ClientRequest;
import cutline.runtime.EngineRefusedException;
import cutline.runtime.channel.PeerSet;
import cutline.runtime.journal.Journal;
import cutline.runtime.journal.Makings;
import cutline.runtime.journal.Retention;
import cutline.runtime.keyed.KeyedMaps;
import cutline.runtime.keyed.KeyedState;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.CallGuard;
import cutline.runtime.process.LocalProcess;
import cutline.runtime.process.NodeContext;
import cutline.runtime.process.Step;
import cutline.runtime.store.Store;
import cutline.runtime.store.UncheckedStoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The parts of an epoch that call the application: the invoker, and the messages, timers, requests
 * and answers that it runs.
 */
public final class Transactions<S, M> {

  private final NodeContext<S, M> context;
  private final UserCode<S, M> userCode;
  private final CommittedEventReporter<S, M> events;
  private final PoisonRecords poison;
  private final Pause pause;
  private final Journal journal;
  private final ClientRequests<M> clients;
  private final Services<M> services;
  private final TransactionSender<S, M> sender;
  private final ApplicationInvoker<S, M> invoker;
  private final Deliveries<M> deliveries;
  private final TimerRunner<M> timers;

  /**
   * Loads the application's state, and finishes an interrupted restore of its keyed state.
   *
   * @param mailbox runs a task from any thread on the engine's
   * @param machine counts the messages that the application sends. It isn't needed during the load
   */
  public Transactions(
      NodeContext<S, M> context,
      UserCode<S, M> userCode,
      LocalProcess local,
      PeerSet peers,
      KeyedState keyed,
      Executor mailbox,
      Supplier<SnapshotMachine<?>> machine)
      throws Store.StoreException {
    this.context = context;
    this.userCode = userCode;
    events = new CommittedEventReporter<>(context, local);
    poison = new PoisonRecords(context, local.restored());
    pause = new Pause(context, peers);
    KeyedMaps maps = new KeyedMaps(keyed, userCode.codec(), new CallGuard());
    Step step = context.step();
    Duration kept = userCode.requestSettings().retention();
    journal =
        new Journal(
            context.store(),
            keyed,
            new Retention(kept, step::now, () -> userCode.time(step.now())));
    clients = new ClientRequests<>(context, userCode, journal);
    services = new Services<>(context, userCode, journal, mailbox, pause);
    sender =
        new TransactionSender<>(
            context, userCode, machine, events, peers, maps, journal, clients, services);
    invoker = new ApplicationInvoker<>(context, userCode, poison, sender, keyed);
    // This commits, so it comes after the invoker has read the state. A program that can't read the
    // state must leave the store as it was, and must not fence a process that can.
    journal.finishRestore();
    deliveries = new Deliveries<>(context, userCode, poison, invoker, sender.own(), events);
    timers = new TimerRunner<>(context, userCode.application(), poison, invoker, keyed, pause);
  }

  private void loadRequests() throws Store.StoreException {
    try {
      if (journal.load(userCode::id)) {
        context.warn(
            new Warning(
                Warning.Kind.UNLISTED_REQUESTS,
                ("the list of the requests that %s had forgotten before its upgrade is incomplete: ask"
                        + " the services for their records, or repeat that restore")
                    .formatted(context.name())));
      }
    } catch (UncheckedStoreException e) {
      throw e.failure();
    }
    clients.load();
    services.load();
    deliveries.removeIf(services::isWithdrawn);
  }

  /**
   * Finishes the load, once the process knows its snapshots. This may commit what an earlier
   * version can't read.
   *
   * @param kept returns the snapshots of which this process has a part
   */
  public void finishLoad(Supplier<List<SnapshotId>> kept) throws Store.StoreException {
    loadRequests();
    poison.follow(
        kept,
        () ->
            Stream.concat(
                Stream.concat(deliveries.all(), services.awaited()), timers.withRecords()));
    timers.withRecords().forEach(timers::blockIfPoison);
    timers.endStep();
  }

  public Journal journal() {
    return journal;
  }

  public ClientRequests<M> clients() {
    return clients;
  }

  public PoisonRecords poison() {
    return poison;
  }

  public UserCode<S, M> userCode() {
    return userCode;
  }

  public ApplicationInvoker<S, M> invoker() {
    return invoker;
  }

  public TransactionSender<S, M> sender() {
    return sender;
  }

  public Deliveries<M> deliveries() {
    return deliveries;
  }

  public TimerRunner<M> timers() {
    return timers;
  }

  public Pause pause() {
    return pause;
  }

  public CommittedEventReporter<S, M> events() {
    return events;
  }

  /** Handles a client's request in the current transaction. {@code caller} gets the reply. */
  public void request(ClientRequest request, M message, CompletableFuture<M> caller) {
    RequestCodec.requireClientKey(request.key());
    String reason = poison.reason(request);
    if (reason != null) {
      throw new EngineRefusedException(
          EngineRefusedException.Kind.FAILED,
          "%s refuses %s until an operator releases it, because %s"
              .formatted(context.name(), request.description(), reason));
    } else if (clients.accept(request.key(), message, caller)) {
      userCode.application().onRequest(request.key(), message, sender);
    }
  }

  /** Deletes a blocked message. If it is a service's answer, no restore delivers it again. */
  public void drop(String id) {
    ArrivedMessage<M> message = deliveries.blocked(id);
    if (journal.makings().held(message.from(), message.entry()) != null) {
      journal.makings().drop(message.entry());
    }
    deliveries.drop(id);
  }

  /** Deletes a service's answer that is blocked, and asks the service again. */
  public void discardAnswer(String id) {
    ArrivedMessage<M> message = deliveries.blocked(id);
    ServiceCalls<M> service = services.find(message.from());
    Makings.Request request = journal.makings().held(message.from(), message.entry());
    if (service == null || request == null) {
      throw new EngineRefusedException(
          EngineRefusedException.Kind.NOT_FOUND,
          ("%s can't ask for message %s again, because it isn't from one of its services, or its"
                  + " request is no longer known: retry or drop it")
              .formatted(context.name(), id));
    }
    deliveries.drop(id);
    journal.makings().discardHeld(request.number());
    service.reopen(request);
  }

  /** Adds the changes to the next commit, and returns whether there were any. */
  public boolean save() {
    boolean isChanged = journal.save();
    return invoker.save() || isChanged;
  }

  /** Returns when there is work for {@link #runDue}, or a pause ends. */
  public long dueAt(long now) {
    long next = Math.min(Math.min(timers.dueAt(now), services.dueAt(deliveries)), pause.dueAt());
    return Math.min(next, garbageDueAt());
  }

  private long garbageDueAt() {
    return Math.max(journal.dueAt(), pause.earliestTimer());
  }

  /**
   * Does the work that is due. Call this in each step, after all other calls to the application.
   */
  public void runDue(long now) {
    services.runDue(deliveries, now);
    timers.runDue(now);
    if (garbageDueAt() <= now) {
      journal.collectGarbage(now, services.hasHeldAnswers(deliveries));
    }
    deliveries.endStep();
    sender.endStep();
    pause.beginIfTooSlow(now);
    timers.endStep();
  }

  /** Returns whether an attempt is running, or its answer is about to be delivered. */
  public boolean hasRunningAttempts() {
    return services.hasRunningAttempts(deliveries);
  }

  /** Tells the listener how much is waiting in this process. */
  public void measure() {
    String self = context.name();
    if (context.config().isLibrary()) {
      context.listener().measured(self, sender.own().backlog(), deliveries.isBlocked(self));
      clients.measure();
      services.measure(deliveries);
      context.listener().measuredJournal(journal.size());
    }
  }

  /**
   * Saves what must outlast a restore. Answers wait while a restore is being decided, and their
   * services must not be asked again, so this commits them to the journal.
   */
  public void beforeRestore() throws Store.StoreException {
    services.recordWaitingAnswers();
    if (journal.save()) {
      context.store().commit();
    }
    poison.beforeRestore();
  }

  /** Ends the waits and attempts of an epoch that a restore has replaced. */
  public void end() {
    clients.end();
    services.end();
  }
}
