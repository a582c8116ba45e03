package cutline.operations.supervisor;

import cutline.bank.config.BankAddress;
import cutline.bank.config.BankDefinition;
import cutline.bank.config.ConfigurationException;
import cutline.bank.config.Member;
import cutline.bank.controller.BankConnection;
import cutline.bank.controller.Controller;
import cutline.bank.controller.ControllerException;
import cutline.bank.controller.ControllerListener;
import cutline.bank.controller.ControllerSettings;
import cutline.bank.controller.ControllerSettings.Waits;
import cutline.bank.member.Role;
import cutline.netty.CertificateAuthority;
import cutline.operations.RunningBanks;
import cutline.operations.TransportProtocol;
import cutline.operations.UnavailableException;
import cutline.operations.remote.BankConnector;
import cutline.operations.remote.RemoteBank;
import cutline.runtime.network.Network;
import cutline.runtime.time.Ticker;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A bank whose branches are child processes on this machine. A branch keeps its data when it is
 * killed and restarted. Closing the bank deletes all data.
 */
public final class LocalBank implements BankConnector, AutoCloseable {

  private static final String LOOPBACK = "127.0.0.1";
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);
  private static final int CERTIFICATE_DAYS = 90;

  private record Absence(String why, long since) {}

  private final BankDefinition bank;
  private final List<String> options;
  private final Consumer<BranchSubprocess> follower;
  private final List<String> program;
  private final @Nullable Path tls;
  private final Network network;
  private final RunningBanks banks = new RunningBanks();
  private final Path data;
  private final Map<String, BranchSubprocess> processes = new ConcurrentHashMap<>();
  private final Map<String, Absence> absences = new ConcurrentHashMap<>();
  private final Map<String, Duration> lastAbsences = new ConcurrentHashMap<>();
  private volatile Consumer<String> notices = _ -> {};
  private volatile boolean closing;

  /**
   * Starts the processes. Call {@link #initBranches()} next, to distribute the money.
   *
   * @param program the command line that runs {@code cutline}
   * @param options more options for {@code cutline branch}
   * @param follower receives each process that is started
   * @param isSecure whether to use TLS, with certificates made for this bank
   */
  public LocalBank(
      BankDefinition bank,
      List<String> program,
      List<String> options,
      Consumer<BranchSubprocess> follower,
      boolean isSecure)
      throws IOException, ConfigurationException, UnavailableException, InterruptedException {
    this.bank = bank;
    this.program = program;
    this.options = options;
    this.follower = follower;
    this.data = banks.newData();
    this.tls = isSecure ? certify() : null;
    this.network = TransportProtocol.of(bank.order()).open(tls);
    try {
      for (String branch : bank.names()) {
        start(branch, false);
      }
      for (String branch : bank.names()) {
        awaitStart(branch);
      }
    } catch (Throwable e) {
      close();
      throw e;
    }
  }

  private Path certify() throws IOException, InterruptedException {
    Path all = data.resolve("certificates");
    CertificateAuthority authority = new CertificateAuthority(all);
    for (String branch : bank.names()) {
      authority.issue(all.resolve(branch), List.of(branch), Set.of(), CERTIFICATE_DAYS);
    }
    Path controller = all.resolve("controller");
    Set<String> roles = Set.of(Role.ADMINISTER.word());
    authority.issue(controller, List.of("controller"), roles, CERTIFICATE_DAYS);
    return controller;
  }

  /** Returns the directory of the controller's certificate, or {@code null} without TLS. */
  public @Nullable Path tls() {
    return tls;
  }

  /**
   * Creates branches A, B, C, … on free ports. The ports are lower than those that operating
   * systems assign automatically. Otherwise, another program could get a branch's port while the
   * branch is down.
   */
  public static List<Member> members(int count) throws IOException {
    InetAddress loopback = InetAddress.ofLiteral(LOOPBACK);
    List<Member> members = new ArrayList<>();
    for (int port = ThreadLocalRandom.current().nextInt(20_000, 30_000);
        members.size() < count;
        port++) {
      try (var _ = new ServerSocket(port, 1, loopback);
          var _ = new DatagramSocket(port, loopback)) {
        String name = String.valueOf((char) ('A' + members.size()));
        members.add(new Member(name, LOOPBACK, port));
      } catch (BindException e) {
        // The port is taken. Try the next one.
      }
    }
    return members;
  }

  public void initBranches() throws ControllerException, InterruptedException {
    initBranches(bank, network);
  }

  /** Distributes the bank's total among branches that are already running, and starts transfers. */
  public static void initBranches(BankDefinition bank, Network network)
      throws ControllerException, InterruptedException {
    try (Controller controller =
        new Controller(
            bank,
            new ControllerSettings(0, Duration.ZERO, ANSWER_TIMEOUT, 0, Waits.FOR_PROGRESS),
            network.transport(bank.address().sockets()),
            Ticker.system(),
            Clock.systemUTC(),
            new SecureRandom().nextLong(),
            new ControllerListener() {})) {
      controller.initBranches();
    }
  }

  public void onNotice(Consumer<String> listener) {
    notices = listener;
  }

  public BankDefinition definition() {
    return bank;
  }

  /**
   * Starts a branch without waiting until it accepts connections. To wait, call {@link
   * #awaitStart}.
   */
  public void start(String branch, boolean isPaused) throws IOException {
    int port = bank.members().get(bank.names().indexOf(branch)).port();
    List<String> all = new ArrayList<>(options);
    all.addAll(List.of("--data", data.resolve(branch).toString()));
    if (isPaused) {
      all.add("--paused");
    }
    if (tls != null) {
      all.addAll(List.of("--tls", data.resolve("certificates").resolve(branch).toString()));
    }
    BranchSubprocess process =
        BranchSubprocess.start(
            program, branch, port, TransportProtocol.of(bank.order()), List.copyOf(all));
    processes.put(branch, process);
    follower.accept(process);
    process.whenEnded(how -> ended(process, how));
  }

  private void ended(BranchSubprocess process, String how) {
    Absence absence = new Absence("dead", System.nanoTime());
    if (!closing
        && processes.get(process.name()) == process
        && absences.putIfAbsent(process.name(), absence) == null) {
      notices.accept("%s stopped unexpectedly (%s)".formatted(process.name(), how));
    }
  }

  /**
   * Waits until the branch accepts connections, or has stopped. That has no time limit, because a
   * start on a busy machine can take minutes. Until then, a restarted branch is listed as absent.
   */
  public void awaitStart(String branch) throws UnavailableException, InterruptedException {
    process(branch).awaitPort();
    Absence absence = absences.remove(branch);
    if (absence != null) {
      lastAbsences.put(branch, Duration.ofNanos(System.nanoTime() - absence.since()));
    }
  }

  /** Waits for a branch that is starting, and returns whether it is listening, or has stopped. */
  boolean hasStartEnded(String branch, Duration timeout) throws InterruptedException {
    return process(branch).hasStartEnded(timeout);
  }

  /** Runs an action once a branch that is starting accepts connections. */
  void whenListening(String branch, Runnable action) {
    process(branch).whenListening(action);
  }

  public boolean isAlive(String branch) {
    return process(branch).isAlive();
  }

  public void kill(String branch) throws InterruptedException {
    absences.put(branch, new Absence("killed", System.nanoTime()));
    process(branch).kill();
  }

  public void freeze(String branch, Duration time) throws IOException, InterruptedException {
    process(branch).freeze(time);
  }

  private BranchSubprocess process(String branch) {
    return Objects.requireNonNull(processes.get(branch), branch);
  }

  @Override
  public SequencedMap<String, String> absent() {
    SequencedMap<String, String> absent = new TreeMap<>();
    absences.forEach((branch, absence) -> absent.put(branch, absence.why()));
    return absent;
  }

  public Duration lastAbsence(String branch) {
    return lastAbsences.getOrDefault(branch, Duration.ZERO);
  }

  @Override
  public BankConnection connect(Duration timeout) {
    return connect(bank.members(), timeout);
  }

  @Override
  public BankConnection connectPresent(Duration timeout) {
    List<Member> present =
        bank.members().stream().filter(member -> !absences.containsKey(member.name())).toList();
    return connect(present.isEmpty() ? bank.members() : present, timeout);
  }

  private BankConnection connect(List<Member> members, Duration timeout) {
    BankAddress address = new BankAddress(bank.id(), bank.total(), members, bank.order());
    return new RemoteBank(network, address, timeout).connect(timeout);
  }

  @Override
  public void close() {
    closing = true;
    processes.values().forEach(BranchSubprocess::requestEnd);
    processes.values().forEach(BranchSubprocess::close);
    network.close();
    RunningBanks.delete(data);
    banks.remove();
  }
}
