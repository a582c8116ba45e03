package cutline.cli.grade;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/** Runs the student's bank for one round. */
final class RoundRun implements AutoCloseable {

  /** Operating systems don't assign the ports in this range automatically. */
  private static final int FIRST_PORT = 20_000;

  private static final int LAST_PORT = 32_000;

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(300);
  private static final Duration STARVATION_PERIOD = Duration.ofSeconds(2);

  /** How many times as long a round may take if the bank has to wait for a processor. */
  private static final int MAX_EXTENSION = 3;

  private final Round round;
  private final Duration timeout;
  private final Recording recording = new Recording(System::nanoTime);
  private final SequencedMap<String, Integer> ports = new LinkedHashMap<>();
  private final List<DatagramSocket> reserved = new ArrayList<>();
  private final Proxy proxy;
  private final Path file;
  private final List<StudentProgram> programs = new ArrayList<>();

  private RoundRun(Round round, Duration timeout) throws IOException {
    this.round = round;
    this.timeout = timeout;
    while (ports.size() < round.branches) {
      reservePort("branch" + (ports.size() + 1));
    }
    this.proxy = new Proxy(ports, round, recording);
    this.file = Files.createTempFile("branches", ".txt");
    // Some controllers can't read a file that ends with a line break.
    Files.writeString(
        file,
        ports.keySet().stream()
            .map(name -> "%s 127.0.0.1 %d".formatted(name, proxy.port(Recording.CONTROLLER, name)))
            .collect(Collectors.joining("\n")));
  }

  /**
   * Finds a free TCP port. Branches don't use UDP, so occupying the same UDP port keeps other
   * Cutline processes from choosing this port before the branch has started.
   */
  private void reservePort(String branch) throws IOException {
    int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT);
    try {
      // Reserve the port first. Another Cutline process would mistake the test socket for its
      // branch.
      reserved.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
      new ServerSocket(port).close();
      ports.put(branch, port);
    } catch (BindException e) {
      // The port is taken. The caller tries again with another one.
    }
  }

  /** Runs the bank until it has taken enough snapshots, can't continue, or the time is up. */
  static RoundResult run(Round round, Duration timeout, String branch, String controller)
      throws IOException, InterruptedException {
    try (RoundRun run = new RoundRun(round, timeout)) {
      return run.run(branch, controller);
    }
  }

  private RoundResult run(String branch, String controller)
      throws IOException, InterruptedException {
    for (String name : ports.keySet()) {
      start(
          name,
          branch
              .replace("{name}", name)
              .replace("{port}", "" + ports.get(name))
              .replace("{interval}", "" + round.interval));
    }
    Optional<Fault> obstacle = awaitBranches();
    if (obstacle.isEmpty()) {
      start(
          Recording.CONTROLLER,
          StudentProgram.withFile(controller.replace("{total}", "" + round.total()), file));
      obstacle = awaitSnapshots();
    }
    return RoundResult.of(
        round,
        new Audit(snapshots()),
        obstacle,
        programs.getLast().output(),
        ports.entrySet().stream()
            .anyMatch(port -> recording.hasIntroduced(port.getKey(), "" + port.getValue())));
  }

  private void start(String name, String command) throws IOException {
    programs.add(new StudentProgram(name, command));
  }

  private Snapshots snapshots() {
    return new Snapshots(List.copyOf(ports.keySet()), recording);
  }

  private Optional<Fault> awaitBranches() throws InterruptedException {
    long start = recording.now();
    for (StudentProgram branch : programs) {
      while (!proxy.hasReached(branch.name)) {
        Optional<Fault> failure = failure();
        if (failure.isPresent()) {
          return failure;
        }
        if (isTimeUp(start)) {
          return failure()
              .or(() ->
                  Optional.of(
                      new Fault(
                          Mistake.NOT_LISTENING,
                          branch.name,
                          "%s doesn't accept connections on port %d"
                              .formatted(branch.name, ports.get(branch.name)))));
        }
        Thread.sleep(CHECK_INTERVAL);
      }
    }
    return Optional.empty();
  }

  private boolean isTimeUp(long start) throws InterruptedException {
    long passed = recording.now() - start;
    long max = timeout.toNanos() / 1_000;
    return passed > max && (passed > MAX_EXTENSION * max || !isStarving());
  }

  /** Returns what keeps the bank from taking snapshots, if anything does. */
  private Optional<Fault> awaitSnapshots() throws InterruptedException {
    long start = recording.now();
    for (Snapshots snapshots = snapshots(); !snapshots.isEnough(); snapshots = snapshots()) {
      Thread.sleep(CHECK_INTERVAL);
      boolean hasFinished = programs.getLast().hasEnded();
      if (hasFinished && debtor().isPresent()) {
        Thread.sleep(StudentProgram.CLOSING_TIME); // A branch may have crashed at the same time.
      }
      Optional<Fault> failure = failure();
      if (failure.isPresent()) {
        return failure;
      }
      boolean isOver = hasFinished || recording.isFull() || isTimeUp(start);
      if (isOver || new Standstill(snapshots).isReached()) {
        Optional<Fault> cause = cause();
        if (cause.isEmpty() && hasFinished && snapshots.size() == 0) {
          return Optional.of(
              new Fault(
                  Mistake.NO_SNAPSHOTS,
                  Recording.CONTROLLER,
                  "the controller ended before a snapshot was complete"));
        }
        if (isOver || cause.isPresent()) {
          return cause;
        }
      }
    }
    return Optional.empty();
  }

  /** Returns nothing if the bank continues after a while, or may just be slow. */
  private Optional<Fault> cause() throws InterruptedException {
    Standstill standstill = new Standstill(snapshots());
    Optional<Fault> cause = standstill.cause();
    return cause.isEmpty() || (!standstill.isCertain() && isStarving())
        ? Optional.empty()
        : new Standstill(snapshots()).cause().filter(cause.get()::equals);
  }

  /** Whether the bank is slow only because its programs have to wait for a processor. */
  private boolean isStarving() throws InterruptedException {
    long before = waitedForProcessor();
    Thread.sleep(STARVATION_PERIOD);
    return waitedForProcessor() - before > STARVATION_PERIOD.toNanos();
  }

  private long waitedForProcessor() {
    return programs.stream().mapToLong(StudentProgram::waitedForProcessor).sum();
  }

  /**
   * If one program ends, others may end because of it. So this blames the first one, unless it is
   * the controller and has finished its work. A branch that crashes closes its connections before
   * it ends, so a controller that was waiting for this branch's part may end first.
   */
  private Optional<Fault> failure() {
    if (recording.isFull() && snapshots().size() == 0) {
      return Optional.of(recording.flood());
    }
    if (programs.getLast().hasFinished() && snapshots().unfinished().isEmpty()) {
      return Optional.empty(); // Branches may end as soon as the controller closes its connections.
    }
    return programs.stream()
        .filter(StudentProgram::hasEnded)
        .min(Comparator.comparingLong(StudentProgram::endedAt))
        .filter(first -> !first.hasFinished())
        .or(() -> debtor().filter(StudentProgram::hasCrashed))
        .map(StudentProgram::failure);
  }

  /** Returns a branch that hasn't returned the part that the controller asked for. */
  private Optional<StudentProgram> debtor() {
    Snapshots snapshots = snapshots();
    return snapshots
        .unfinished()
        .flatMap(snapshots::debtor)
        .flatMap(name -> programs.stream().filter(each -> each.name.equals(name)).findFirst());
  }

  @Override
  public void close() throws IOException {
    programs.forEach(StudentProgram::close);
    proxy.close();
    reserved.forEach(DatagramSocket::close);
    Files.deleteIfExists(file);
  }
}
