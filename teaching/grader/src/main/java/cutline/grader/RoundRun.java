package cutline.grader;

import static cutline.grader.traffic.Route.CONTROLLER;

import cutline.grader.judge.RoundResult;
import cutline.grader.proxy.Proxy;
import cutline.grader.traffic.Program;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Traffic;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the student's bank for one round. */
final class RoundRun implements AutoCloseable {

  private static final Duration START_INTERVAL = Duration.ofMillis(50);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /**
   * The rest of an {@code InitBranch} gets this long to arrive before its bytes count as unknown.
   */
  private static final Duration MESSAGE_TIMEOUT = Duration.ofSeconds(2);

  private final Round round;
  private final Settings settings;
  private final boolean wasUnderstood;
  private final @Nullable Sandbox sandbox;
  private final Path directory;
  private final Path file;
  private final Map<String, BranchPort> ports = new LinkedHashMap<>();
  private final Map<String, SocketChannel> connections = new TreeMap<>();
  private final List<StudentProgram> programs = new ArrayList<>();
  private volatile @Nullable Proxy proxy;

  RoundRun(Round round, Settings settings, @Nullable Sandbox sandbox, boolean wasUnderstood)
      throws IOException {
    this.round = round;
    this.settings = settings;
    this.sandbox = sandbox;
    this.wasUnderstood = wasUnderstood;
    this.directory = sandbox == null ? Path.of("").toAbsolutePath() : sandbox.submission();
    this.file = Files.createTempFile("branches", ".txt");
    file.toFile().setReadable(true, false); // The programs may run as another user.
  }

  /**
   * Runs the bank until the round has its evidence, the bank stops, or the time is up.
   *
   * @param fileEnd what follows the last line of the controller's file
   * @param separatesMessages whether to keep all messages apart, as in {@link Round#LATE}
   */
  RoundResult run(String fileEnd, int minInterval, boolean separatesMessages)
      throws IOException, InterruptedException {
    Round network = separatesMessages && !round.holdsMoney() ? Round.LATE : round;
    for (int number = 1; number <= round.branches; number++) {
      String name = "branch" + number;
      BranchPort port = BranchPort.reserve();
      ports.put(name, port);
      start(
          name,
          settings
              .branch()
              .replace("{name}", name)
              .replace("{port}", Integer.toString(port.number()))
              .replace("{interval}", Integer.toString(Math.max(minInterval, network.interval))));
    }
    long waited = 0;
    long last = System.nanoTime();
    for (Map.Entry<String, BranchPort> branch : ports.entrySet()) {
      while (connections.computeIfAbsent(branch.getKey(), _ -> branch.getValue().connect())
          == null) {
        if (isFalseStart() || waited > settings.timeout().toNanos()) {
          Map<String, Long> unreachable = Map.of(branch.getKey(), 0L);
          return judge(
              new Traffic(
                  List.copyOf(ports.keySet()),
                  List.of(),
                  List.of(),
                  Long.MAX_VALUE,
                  Map.of(),
                  unreachable,
                  Set.of(),
                  false,
                  false));
        }
        Thread.sleep(START_INTERVAL);
        // As in the proxy, a stall of the machine doesn't count against the bank.
        long now = System.nanoTime();
        waited += Math.min(now - last, CHECK_INTERVAL.toNanos());
        last = now;
      }
    }
    proxy = new Proxy(network, connections, settings.takesInterval(), separatesMessages);
    return control(proxy, fileEnd);
  }

  private RoundResult control(Proxy network, String fileEnd)
      throws IOException, InterruptedException {
    Files.writeString(
        file,
        ports.keySet().stream()
            .map(name ->
                "%s %s %s"
                    .formatted(
                        name, network.host(name).getHostAddress(), network.port(CONTROLLER, name)))
            .collect(Collectors.joining("\n", "", fileEnd)));
    start(
        CONTROLLER,
        StudentProgram.withFile(
            settings.controller().replace("{total}", Long.toString(round.total())),
            file,
            directory));
    while (true) {
      Traffic traffic = network.traffic();
      Thread.sleep(CHECK_INTERVAL); // Meanwhile, the controller prints what it has received.
      RoundResult result = judge(traffic);
      if (result.isUngradable()) {
        Thread.sleep(MESSAGE_TIMEOUT);
        result = judge(network.traffic());
      }
      if (result.isOver() || traffic.now() > settings.timeout().toMillis()) {
        return result;
      }
    }
  }

  /** Whether a branch ended before all of them were listening. */
  boolean isFalseStart() {
    return proxy == null && programs.stream().anyMatch(each -> each.state().exit() != null);
  }

  private void start(String name, String command) throws IOException {
    ProcessBuilder process =
        sandbox == null ? StudentProgram.shell(command) : sandbox.program(command, file);
    String defect = StudentProgram.defect(command, directory);
    programs.add(new StudentProgram(name, process, defect, () -> proxy == null ? 0 : proxy.now()));
  }

  private RoundResult judge(Traffic traffic) {
    List<Program> states = programs.stream().map(StudentProgram::state).toList();
    return new RoundResult(
        round, traffic, states, settings.timeout(), settings.orderedChannels(), wasUnderstood);
  }

  @Override
  public void close() throws IOException {
    programs.forEach(StudentProgram::close);
    if (proxy != null) {
      proxy.close();
    }
    for (SocketChannel connection : connections.values()) {
      connection.close();
    }
    ports.values().forEach(port -> port.reservation().close());
    Files.deleteIfExists(file);
  }
}
