package cutline.api;

import static java.util.Comparator.comparingInt;

import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import cutline.runtime.node.Endpoint;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One dial to a peer, at all its addresses. The first to connect wins, so the dial doesn't wait for
 * a frozen process. The dial fails only once all have failed, because the node may then skip the
 * peer. Until then, it keeps trying those that have failed, because a successor may be about to
 * listen there.
 *
 * <p>A wrong process, such as one that has been replaced, may be the quickest to answer. So the
 * winners of earlier races start late, the most recent one last.
 */
final class AddressRace {

  /** How long an earlier winner waits for the addresses before it, unless they all fail. */
  private static final Duration HANDICAP = Duration.ofSeconds(1);

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private final Network network;
  private final String peer;
  private final Transport.Dialer dialer;
  private final List<InetSocketAddress> winners;
  private final Consumer<InetSocketAddress> onWin;
  private final Queue<InetSocketAddress> handicapped;
  private final Set<InetSocketAddress> entered = new HashSet<>();
  private final Map<InetSocketAddress, DialFailure> failures = new HashMap<>();

  /** How many names are still being resolved, and how many first attempts are running. */
  private int running;

  private boolean isOver;

  /** {@code winners} are those of earlier races, oldest first. */
  AddressRace(
      Network network,
      String peer,
      Transport.Dialer dialer,
      int names,
      List<InetSocketAddress> winners,
      Consumer<InetSocketAddress> onWin) {
    this.network = network;
    this.peer = peer;
    this.dialer = dialer;
    this.running = names;
    this.winners = winners;
    this.onWin = onWin;
    this.handicapped = new PriorityQueue<>(comparingInt(winners::indexOf));
  }

  /** Enters the addresses of one name. Call this once for each name. */
  synchronized void enter(List<InetSocketAddress> addresses) {
    for (InetSocketAddress address : addresses) {
      if (!entered.add(address)) {
        continue; // Another name has this address, too.
      }
      if (winners.contains(address)) {
        handicapped.add(address);
        if (!dialer.isPatient()) {
          later(HANDICAP.multipliedBy(handicapped.size()), this::startHandicapped);
        }
      } else {
        start(address);
      }
    }
    finished();
  }

  private void startHandicapped() {
    if (!handicapped.isEmpty()) {
      start(handicapped.remove());
    }
  }

  private void start(InetSocketAddress address) {
    running++;
    dial(address);
  }

  private void finished() {
    if (--running == 0) {
      startHandicapped();
    }
    if (running == 0 && !isOver) {
      isOver = true;
      List<String> reasons =
          failures.values().stream().map(DialFailure::reason).distinct().sorted().toList();
      boolean isAbsent = failures.values().stream().allMatch(DialFailure::isAbsent);
      dialer.failed(new DialFailure(String.join("; ", reasons), isAbsent));
    }
  }

  private void dial(InetSocketAddress address) {
    if (!isOver) {
      network.transport(Map.of(peer, address)).dial(peer, new Attempt(address));
    }
  }

  private void later(Duration delay, Runnable action) {
    Runnable locked =
        () -> {
          synchronized (this) {
            action.run();
          }
        };
    try {
      var _ = network.executor().schedule(locked, delay.toMillis(), TimeUnit.MILLISECONDS);
    } catch (RejectedExecutionException e) {
      // The network has been closed. All attempts then fail at once, so none needs a timer.
    }
  }

  private final class Attempt implements Transport.Dialer {
    private final InetSocketAddress address;

    Attempt(InetSocketAddress address) {
      this.address = address;
    }

    @Override
    public Duration timeout() {
      return dialer.timeout();
    }

    @Override
    public Transport.Receiver connected(Connection connection) {
      synchronized (AddressRace.this) {
        if (isOver) {
          connection.close();
          return Endpoint.forPeers().accepted(connection);
        }
        isOver = true;
        onWin.accept(address);
        return dialer.connected(connection);
      }
    }

    @Override
    public void failed(DialFailure failure) {
      synchronized (AddressRace.this) {
        if (failures.put(address, failure) == null) {
          finished();
        }
        if (!isOver) {
          later(RETRY_DELAY, () -> dial(address));
        }
      }
    }
  }
}
