package cutline.runtime.node;

import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Opening;
import cutline.runtime.time.StepClock;
import cutline.runtime.time.Timed;

/**
 * The first phase of a step: handles what has arrived, and what is due. All of that changes only
 * memory and the store's batch.
 *
 * <p>Calls, entries and timers share the step's time, so that a flood of one kind can't starve the
 * others: each stops when the {@link StepClock} says so, and continues in the next step. The
 * protocols' work comes last, because it acts on what the step has brought, such as the last report
 * of a snapshot.
 */
final class ApplyPhase {

  /** Calls yield to other work after a multiple of this many. */
  private static final int CALL_STRIDE = 256;

  private final Components<?, ?> components;
  private final EntryDispatcher dispatcher;
  private final Inboxes inboxes;
  private final Timed applicationWork;
  private final Timed protocolWork;
  private boolean hasResumed;

  ApplyPhase(Components<?, ?> components) {
    this.components = components;
    dispatcher = new EntryDispatcher(components);
    inboxes = dispatcher.inboxes();
    applicationWork =
        Timed.all(inboxes, components.calls(), components.ticks(), components.timers());
    protocolWork =
        Timed.all(
            components.initiator(),
            components.snapshots(),
            components.restores(),
            components.trust(),
            components.fetcher());
  }

  long dueAt(long now) {
    return Math.min(applicationWork.dueAt(now), protocolWork.dueAt(now));
  }

  void run(Mailbox mailbox, long now) {
    inboxes.beginStep(now);
    if (!hasResumed) {
      hasResumed = true;
      components.resume(now);
    }
    // A timer fires only after its commit. It then goes before the mail, which could otherwise
    // starve it by setting it again in every step.
    if (components.timers().hasWaitedForCommit()) {
      components.timers().runDue(now);
    }
    mailbox.drain(this::mustYield, item -> handle(item, now));
    if (mailbox.isClosed()) {
      return;
    }
    applicationWork.runDue(now);
    components.invoker().rethrowBrokenInvariant();
    components.pause().beginIfTooSlow(now);
    components.timers().deleteOldNotes();
    dispatcher.failStalledSnapshots(now);
    protocolWork.runDue(now);
  }

  /**
   * A flood of calls must leave time for the entries that are waiting. Quick calls yield only after
   * a full stride, so that many share a commit. Slow ones yield at the step's limit.
   */
  private boolean mustYield(int calls) {
    StepClock clock = components.context().step().clock();
    return calls % CALL_STRIDE == 0
        ? clock.isPastTarget() || inboxes.hasWork()
        : clock.isPastLimit(0);
  }

  private void handle(Mail item, long now) {
    switch (item) {
      case Mail.Arrived arrived -> dispatcher.arrived(arrived, now);
      case Mail.Call call -> components.calls().arrived(call, now);
      case Mail.News news -> {
        boolean wasAsking = !components.trust().standing().mayConnect();
        Opening opening = news.isQuestion() ? components.questions() : components.handshakes();
        opening.handle(news, now);
        components.handshakes().settle(now);
        if (wasAsking) {
          inboxes.runDue(now); // Stored messages go before the calls that follow.
        }
      }
    }
  }
}
