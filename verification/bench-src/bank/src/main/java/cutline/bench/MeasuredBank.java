package cutline.bench;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.controller.BankConnection;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.wire.Status;
import cutline.cli.command.ThisProgram;
import cutline.operations.remote.RemoteBank;
import cutline.operations.supervisor.BranchSubprocess;
import cutline.operations.supervisor.LocalBank;
import cutline.runtime.network.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * A bank whose branches run in child processes, with a connection through which a benchmark
 * controls it.
 */
final class MeasuredBank implements AutoCloseable {

  static final TrafficSettings IDLE =
      TrafficSettings.irregular(Duration.ofDays(1), DurationRange.NONE, 1, 1);
  static final TrafficSettings FULL_LOAD =
      TrafficSettings.irregular(Duration.ZERO, DurationRange.NONE, 1, 1);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final long SHARE = 500_000_000L;

  private final Setting setting;
  private final @Nullable Path directory;
  private final List<BranchSubprocess> processes = new ArrayList<>();
  private final Network network;
  private final BankConnection connection;

  /** If {@code directory} is {@code null}, the branches keep their state in memory. */
  MeasuredBank(Setting setting, int branches, @Nullable Path directory, TrafficSettings traffic)
      throws Exception {
    this.setting = setting;
    this.directory = directory == null ? null : Files.createTempDirectory(directory, "bank");
    network = setting.tls().open(setting.protocol());
    try {
      for (int branch = 0; branch < branches; branch++) {
        processes.add(start("B" + branch));
      }
      List<Member> members = new ArrayList<>();
      for (BranchSubprocess process : processes) {
        members.add(new Member(process.name(), "127.0.0.1", process.awaitPort()));
      }
      BankDefinition bank =
          BankDefinition.ofBranches(SHARE * branches, members, traffic)
              .withOrder(setting.protocol().order());
      LocalBank.initBranches(bank, network);
      connection = new RemoteBank(network, bank.address(), TIMEOUT).connect(TIMEOUT);
    } catch (Exception e) {
      end();
      throw e;
    }
  }

  private BranchSubprocess start(String name) throws IOException {
    List<String> options = new ArrayList<>();
    options.addAll(
        directory == null
            ? List.of("--store", "memory")
            : List.of("--data", directory.resolve(name).toString()));
    if (setting.tls().isGiven()) {
      options.addAll(List.of("--tls", "" + setting.tls().directory()));
    }
    return BranchSubprocess.start(ThisProgram.command(), name, 0, setting.protocol(), options);
  }

  long received() throws InterruptedException {
    return all(connection.statuses(TIMEOUT, false)).stream().mapToLong(Status::getReceived).sum();
  }

  /**
   * Resumes transfers if {@code on} is true. Otherwise, pauses transfers and waits until no money
   * is in flight.
   */
  void load(boolean on) throws InterruptedException {
    var _ = all(connection.pause(!on));
    if (!on) {
      // Take a snapshot to wait for the money in flight, because a snapshot completes only after
      // all earlier transfers have arrived.
      var _ = snapshot();
    }
  }

  private List<Status> all(SequencedMap<String, Status> statuses) {
    if (statuses.size() < connection.bank().members().size()) {
      throw new IllegalStateException("a branch did not answer");
    }
    return List.copyOf(statuses.values());
  }

  /** Takes most snapshots without load, because those are much quicker. */
  void warmUp(boolean isLoaded) throws Exception {
    load(false);
    Latency.warmUp(setting.warmUp(), this::snapshot);
    load(isLoaded);
    Latency.warmUp(setting.warmUp() / 10, this::snapshot);
  }

  /** Returns the time from the request until this client has the snapshot. */
  Duration snapshot() throws InterruptedException {
    return timeSnapshot(connection);
  }

  static Duration timeSnapshot(BankConnection connection) throws InterruptedException {
    long start = System.nanoTime();
    return requireExact(connection.snapshot("B0", null), start);
  }

  /** Returns the time since {@code start}, not counting this check. */
  static Duration requireExact(BankSnapshot snapshot, long start) {
    Duration took = Duration.ofNanos(System.nanoTime() - start);
    if (!snapshot.snapshot().isComplete() || snapshot.isInconsistent()) {
      throw new IllegalStateException("a snapshot is not exact: " + snapshot);
    }
    return took;
  }

  @Override
  public void close() {
    connection.close();
    end();
  }

  private void end() {
    network.close();
    processes.forEach(BranchSubprocess::requestEnd);
    processes.forEach(BranchSubprocess::close);
  }
}
