package cutline.simulation.scenario;

import static cutline.runtime.time.Deadlines.NEVER;

import cutline.bank.config.ConfigurationException;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.Assembly;
import cutline.core.LocalSnapshot;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.Topology;
import cutline.simulation.bug.Bug;
import cutline.trace.EventDetails;
import cutline.trace.LocalEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A small world whose time advances in ticks. In each tick, at most one message from each sender
 * arrives. If a sender's messages to several receivers are due, the receiver whose name comes first
 * in alphabetical order gets its message.
 */
final class TickWorld {

  /** How many ticks the world continues to run after all snapshots are complete. */
  static final int LAST_TICKS = 6;

  /** The length of a tick in the event log, in microseconds. */
  static final long MICROS = 1_000;

  /** With {@link Bug#NO_DEDUPLICATION}, how many ticks later each transfer arrives again. */
  private static final int RESEND_DELAY = 2;

  private static final int MAX_MESSAGES = 100_000;

  private record Outgoing(TickChannel channel, TickChannel.Content message) {}

  private final Topology topology;
  private final Delays delays;
  private final @Nullable Bug bug;
  private final MessageChanges changes;
  private final Consumer<LocalEvent> observer;
  private final List<TickProcess> processes = new ArrayList<>();
  private final List<List<TickChannel>> outgoing = new ArrayList<>();
  private final List<Outgoing> pending = new ArrayList<>();
  private final Map<SnapshotId, Assembly<BranchState, Transfer>> assemblies = new LinkedHashMap<>();
  private final Map<SnapshotId, Integer> numbers = new LinkedHashMap<>();
  private final List<@Nullable SnapshotResult<BranchState, Transfer>> snapshots = new ArrayList<>();
  private final List<SnapshotId> decided = new ArrayList<>();
  private final Set<String> resent = new HashSet<>();
  private boolean hasGivenUp;
  private long now;
  private int messages;

  TickWorld(
      ScenarioTopology scenario,
      Delays delays,
      @Nullable Bug bug,
      MessageChanges changes,
      Consumer<LocalEvent> observer) {
    this.topology = scenario.topology();
    this.delays = delays;
    this.bug = bug;
    this.changes = changes;
    this.observer = observer;
    for (int self = 0; self < topology.size(); self++) {
      long tokens = scenario.tokens().getOrDefault(topology.name(self), 0L);
      processes.add(new TickProcess(this, topology, self, tokens, bug));
      List<TickChannel> channels = new ArrayList<>();
      for (int to : topology.outgoing(self)) {
        channels.add(new TickChannel(self, to, topology.order(self, to)));
      }
      outgoing.add(channels);
    }
  }

  void send(Script.Step.Send send) throws ConfigurationException {
    TickProcess process = processes.get(topology.index(send.from()));
    if (process.tokens() < send.amount()) {
      throw send.place()
          .error(
              "%s has %d tokens at tick %d and cannot send %d"
                  .formatted(send.from(), process.tokens(), now, send.amount()));
    }
    process.send(topology.index(send.to()), send.amount());
    transmitPending();
  }

  void initiate(String process) throws ConfigurationException {
    processes.get(topology.index(process)).initiate();
    forgetDecided();
    transmitPending();
  }

  void tick(long ticks) throws ConfigurationException {
    long end = now + ticks;
    while (now < end) {
      now = Math.min(end, Math.max(now + 1, firstDue()));
      deliver();
    }
  }

  void finish() throws ConfigurationException {
    while (!assemblies.isEmpty()) {
      long due = firstDue();
      if (due == NEVER) {
        throw new ConfigurationException(
            "snapshot %s can never complete: it needs more messages, but none are in flight"
                .formatted(numbers.get(assemblies.keySet().iterator().next())));
      }
      tick(Math.max(1, due - now));
    }
    tick(LAST_TICKS);
  }

  private long firstDue() {
    long first = NEVER;
    for (List<TickChannel> channels : outgoing) {
      for (TickChannel channel : channels) {
        first = Math.min(first, channel.due());
      }
    }
    return first;
  }

  private void deliver() throws ConfigurationException {
    for (List<TickChannel> channels : outgoing) {
      for (TickChannel channel : channels) {
        TickChannel.Content message = channel.poll(now);
        if (message != null) {
          TickProcess receiver = processes.get(channel.to);
          switch (message) {
            case TickChannel.Tokens tokens -> {
              receiver.receive(channel.from, tokens);
              if (bug == Bug.NO_DEDUPLICATION && resent.add(tokens.id())) {
                channel.addFirst(now + RESEND_DELAY, tokens);
              }
            }
            case TickChannel.MarkerMessage marker -> receiver.receive(channel.from, marker);
          }
          forgetDecided();
          transmitPending();
          break;
        }
      }
    }
  }

  long tokens(String process) {
    return processes.get(topology.index(process)).tokens();
  }

  String nextMessage() {
    return "m" + ++messages;
  }

  void transmit(int from, int to, TickChannel.Content message) {
    for (TickChannel channel : outgoing.get(from)) {
      if (channel.to == to) {
        pending.add(new Outgoing(channel, message));
      }
    }
  }

  private void transmitPending() throws ConfigurationException {
    if (messages > MAX_MESSAGES) {
      throw new ConfigurationException(
          "the script sends more than %,d messages (the maximum)".formatted(MAX_MESSAGES));
    }
    for (Outgoing sent : pending) {
      long due = now + delays.next();
      MessageChanges.Change change = changes.byMessage().get(sent.message().id());
      if (change instanceof MessageChanges.Change.Drop) {
        continue;
      }
      if (change instanceof MessageChanges.Change.Delay(int ticks)) {
        due += ticks;
      }
      if (bug == Bug.MARKER_OVERTAKES_MONEY
          && sent.message() instanceof TickChannel.MarkerMessage) {
        sent.channel().addBeforeMoney(due, sent.message());
      } else if (bug == Bug.FIFO_BROKEN && sent.message() instanceof TickChannel.Tokens) {
        sent.channel().addBeforeLast(due, sent.message());
      } else {
        sent.channel().add(due, sent.message());
      }
    }
    pending.clear();
  }

  /**
   * Returns the number of a snapshot in the scenario's files. Snapshots are numbered from 0 in the
   * order in which they start.
   */
  String number(SnapshotId id) {
    return ""
        + numbers.computeIfAbsent(
            id,
            _ -> {
              assemblies.put(id, new Assembly<>(id, topology.names()));
              snapshots.add(null);
              return numbers.size();
            });
  }

  void report(LocalSnapshot<BranchState, Transfer> part) {
    Assembly<BranchState, Transfer> assembly = assemblies.get(part.id());
    if (assembly != null) {
      SnapshotResult<BranchState, Transfer> snapshot = assembly.report(part);
      if (snapshot != null) {
        assemblies.remove(part.id());
        snapshots.set(numbers.getOrDefault(part.id(), 0), snapshot);
        decided.add(part.id());
      }
    }
  }

  void failed(SnapshotId id, String reason) {
    if (assemblies.remove(id) != null) {
      hasGivenUp = true;
      for (TickProcess process : processes) {
        process.giveUp(id, reason);
      }
      decided.add(id);
    }
  }

  boolean hasGivenUp() {
    return hasGivenUp;
  }

  private void forgetDecided() {
    for (SnapshotId id : decided) {
      processes.forEach(process -> process.decided(id));
    }
    decided.clear();
  }

  void observe(String process, EventDetails details) {
    observer.accept(new LocalEvent(process, now * MICROS, details));
  }

  List<SnapshotResult<BranchState, Transfer>> snapshots() {
    return snapshots.stream().flatMap(snapshot -> Optional.ofNullable(snapshot).stream()).toList();
  }
}
