package cutline.runtime.node;

import cutline.runtime.application.Pause;
import cutline.runtime.application.UndeliveredMessages;
import cutline.runtime.channel.Mail;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Peer;
import cutline.runtime.channel.Session;
import cutline.runtime.channel.Trust;
import cutline.runtime.process.NodeContext;
import cutline.runtime.time.StepClock;
import cutline.runtime.time.Timed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;

/**
 * Holds the entries that have arrived until the process has time for them. Channels take turns, and
 * each step handles only a few entries, so a backlog holds up neither other channels nor calls.
 * Nothing here is durable: the senders keep these entries until they are acknowledged.
 */
final class Inboxes implements Timed {

  /** A step that is out of time ends after a multiple of this many entries. */
  private static final int STRIDE = 16;

  /** If commits are cheap, early acknowledgements matter more: they keep the senders busy. */
  private static final int BATCH_IN_MEMORY = 256;

  private record Inbox(Peer peer, Session session, Deque<Mail.Numbered> entries) {
    boolean isConnected() {
      return peer.session() == session;
    }
  }

  private final UndeliveredMessages<?> undelivered;
  private final Trust trust;
  private final NodeContext<?, ?> context;
  private final Pause pause;
  private final BiConsumer<Peer, Mail.Numbered> handler;

  /** The inboxes that aren't empty, in the order of their next turns. */
  private final Deque<Inbox> turns = new ArrayDeque<>();

  private int budget;
  private int overdueSteps;

  Inboxes(Components<?, ?> components, BiConsumer<Peer, Mail.Numbered> handler) {
    this.context = components.context();
    this.trust = components.trust();
    this.pause = components.pause();
    this.undelivered = components.undelivered();
    this.handler = handler;
  }

  void beginStep(long now) {
    int batch = context.store().waitsForDisk() ? Mailbox.BATCH : BATCH_IN_MEMORY;
    budget = now < pause.earliestDelivery() ? 0 : batch;
  }

  void add(Peer peer, Session session, Mail.Numbered entry) {
    inbox(peer, session).entries().add(entry);
  }

  private Inbox inbox(Peer peer, Session session) {
    for (Inbox inbox : turns) {
      if (inbox.session() == session) {
        return inbox;
      }
    }
    turns.add(new Inbox(peer, session, new ArrayDeque<>()));
    return turns.getLast();
  }

  boolean hasWork() {
    for (Inbox inbox : turns) {
      if (isReady(inbox)) {
        return true;
      }
    }
    return hasStoredWork();
  }

  /**
   * Returns whether a peer's entries wait behind a message that a blocked channel has no room for.
   */
  boolean isStalled(Peer peer) {
    return undelivered.isBlocked(peer.name())
        && turns.stream().anyMatch(inbox -> inbox.session() == peer.session() && !isReady(inbox));
  }

  /** Delivering a stored message has effects, too, so it waits until the peers have vouched. */
  private boolean hasStoredWork() {
    return undelivered.canDeliver() && trust.standing().mayConnect();
  }

  @Override
  public long dueAt(long now) {
    return hasWork() ? Math.max(now, pause.earliestDelivery()) : NEVER;
  }

  /** Handles entries until none is ready, or the step has done enough. */
  @Override
  public void runDue(long now) {
    StepClock clock = context.step().clock();
    // The limit counts from here, so that slow calls leave the entries their share of a step.
    long start = budget > 0 ? clock.elapsed() : 0;
    while (budget > 0 && handleNext()) {
      budget--;
      if (clock.isPastLimit(start)) {
        overdueSteps++;
        budget = 0;
      } else if (budget % STRIDE == 0 && clock.isPastTarget()) {
        budget = 0;
      }
    }
  }

  /**
   * Alternates between messages that have waited in the store and those in the inboxes. A step that
   * is overdue may handle only one, so the next such step begins with the other kind.
   */
  private boolean handleNext() {
    return (budget + overdueSteps) % 2 == 0
        ? deliverStored() || takeTurn()
        : takeTurn() || deliverStored();
  }

  private boolean deliverStored() {
    return hasStoredWork() && undelivered.deliverNext();
  }

  private boolean takeTurn() {
    for (int left = turns.size(); left > 0; left--) {
      Inbox inbox = turns.remove();
      if (!inbox.isConnected()) {
        inbox.entries().forEach(inbox.session()::handled);
      } else if (isReady(inbox)) {
        handleFirst(inbox);
        return true;
      } else {
        turns.add(inbox);
      }
    }
    return false;
  }

  private void handleFirst(Inbox inbox) {
    Mail.Numbered first = inbox.entries().remove();
    if (!inbox.entries().isEmpty()) {
      turns.add(inbox);
    }
    inbox.session().handled(first);
    handler.accept(inbox.peer(), first);
  }

  private boolean isReady(Inbox inbox) {
    return undelivered.accepts(inbox.peer().name())
        || !inbox.entries().element().entry().hasMessage();
  }
}
