package cutline.operations.remote;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.controller.EventFetcher;
import cutline.bank.domain.BankSnapshot;
import cutline.console.log.Notice;
import cutline.console.log.SnapshotRequest;
import cutline.console.log.WatchedLog;
import cutline.operations.log.LiveLog;
import cutline.runtime.time.Ticker;
import cutline.trace.LogHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Follows a running bank, for the web page. This process doesn't run the bank's members, so it has
 * to ask them for their events.
 */
public final class BankView implements AutoCloseable {

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofMillis(20);

  /**
   * If a member has more events than fit into one answer, the pause before the next request is this
   * duration multiplied by the number of members. The pause keeps the page fast, but leaves gaps in
   * the log if the bank is very busy.
   */
  private static final Duration PAUSE_IF_MORE = Duration.ofMillis(7);

  private static final long UNKNOWN = -1;

  private final RemoteBank bank;
  private final WatchedLog shown;
  private final LiveLog log;
  private final BankCommands commands;
  private final AtomicLong firstEpoch = new AtomicLong(UNKNOWN);
  private final List<Thread> threads = new ArrayList<>();

  /** {@code members} is what the bank's members are called, such as "branches". */
  public BankView(RemoteBank bank, String members, SnapshotArchiver archiver) {
    this.bank = bank;
    LogHeader header = bank.bank().logHeader();
    this.shown = LiveLog.watched(members, header, Map.of());
    this.log = new LiveLog(header, shown::add);
    this.commands =
        new BankCommands(
            bank.bank(),
            bank::connect,
            null,
            bank.timeout(),
            new BankCommands.Listener() {
              @Override
              public void notice(Notice notice) {
                shown.notice(notice);
              }

              @Override
              public void overdue(List<SnapshotRequest> requests) {
                shown.overdue(requests);
              }

              @Override
              public void ended(BankSnapshot snapshot, Set<String> waitedFor) {
                archiver.keep(bank.bank(), snapshot);
                shown.decided(snapshot);
              }
            });
  }

  /** Starts asking the members. You can call this before the bank starts. */
  public void start() {
    shown.setCommandHandler(commands);
    bank.bank().names().forEach(member -> startThread(() -> follow(member)));
    startThread(this::release);
  }

  private void startThread(Runnable task) {
    // Use a platform thread, because busy virtual threads could keep the web server's virtual
    // threads from running.
    threads.add(Thread.ofPlatform().name("bank view").daemon().start(task));
  }

  private void follow(String member) {
    MemberView view =
        new MemberView(member, this::firstEpoch, log::take, text -> shown.notice(Notice.of(text)));
    try (EventFetcher watch =
        new EventFetcher(
            bank.bank(),
            member,
            bank.network().transport(bank.bank().sockets()),
            Ticker.system(),
            view)) {
      while (true) {
        boolean more = watch.fetch(ANSWER_TIMEOUT);
        watch.pause(more ? PAUSE_IF_MORE.multipliedBy(bank.bank().members().size()) : PAUSE);
      }
    } catch (InterruptedException e) {
      // The view was closed, which interrupts this thread.
    } catch (ArithmeticException e) {
      view.refused("it reports more money than a bank can have");
    }
  }

  private long firstEpoch(long memberEpoch) {
    firstEpoch.compareAndSet(UNKNOWN, memberEpoch);
    return firstEpoch.get();
  }

  private void release() {
    try {
      while (true) {
        Thread.sleep(ANSWER_TIMEOUT);
        log.release();
      }
    } catch (InterruptedException e) {
      // The view was closed, which interrupts this thread.
    }
  }

  public WatchedLog log() {
    return shown;
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    commands.close();
    bank.close();
  }
}
