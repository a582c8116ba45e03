package cutline.grader.proxy;

import static cutline.grader.traffic.Route.CONTROLLER;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import cutline.grader.traffic.Occurrence;
import cutline.grader.traffic.Round;
import cutline.grader.traffic.Route;
import cutline.grader.traffic.Traffic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Stands between all programs of a bank. It has a port for each route, so it knows who is calling,
 * and it puts these ports into the controller's {@code InitBranch} messages.
 *
 * <p>A single thread reads all connections, the oldest first. So if a program opens a connection
 * for each message, the messages are recorded in the order in which they were sent.
 */
public final class Proxy implements AutoCloseable {

  private static final int BACKLOG = 1_000;
  private static final int MAX_SOCKETS = 8_000;
  private static final int QUEUE_INTERVAL = 500;
  private static final int TICK = 10;

  /** If the machine stalls, the round's clock advances only this much, so no program is blamed. */
  private static final int MAX_TICK = 100;

  private record Source(Endpoint socket, Endpoint other, Flow flow, PortChanger ports) {}

  private final Selector selector = Selector.open();
  private final Recording recording = new Recording();
  private final ByteBuffer buffer = ByteBuffer.allocate(16 * 1024);
  private final Map<String, SocketChannel> branches;
  private final Schedule schedule;
  private final Map<Route, ServerSocketChannel> servers = new LinkedHashMap<>();
  private final Map<Route, Lane> lanes = new HashMap<>();
  private final Set<Lane> busy = new LinkedHashSet<>();
  private final List<Source> sources = new ArrayList<>();

  /**
   * All commands share a lane, so that a new snapshot can't overtake a held {@code
   * RetrieveSnapshot}.
   */
  private final Lane commands;

  private final CompletableFuture<Void> loop;
  private volatile boolean isClosed;
  private int connections;

  /**
   * Starts to listen on the loopback address.
   *
   * @param branches an unused connection to each branch. It becomes the controller's, because some
   *     branches expect the controller to connect first.
   * @param takesInterval whether the branches were told how often to send money
   * @param separatesMessages whether to join and split nothing, and to keep a greeting apart from a
   *     message even if they were read together
   */
  public Proxy(
      Round round,
      Map<String, SocketChannel> branches,
      boolean takesInterval,
      boolean separatesMessages)
      throws IOException {
    this.branches = branches;
    this.schedule =
        new Schedule(round, List.copyOf(branches.keySet()), takesInterval, separatesMessages);
    this.commands = new Lane(schedule, recording, false);
    for (String to : branches.keySet()) {
      for (String from : branches.keySet()) {
        listen(new Route(from.equals(to) ? CONTROLLER : from, to));
      }
    }
    this.loop = CompletableFuture.runAsync(this::run, Thread.ofPlatform().daemon()::start);
  }

  private void listen(Route route) throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    server.bind(new InetSocketAddress(host(route.to()), 0), BACKLOG).configureBlocking(false);
    if (server.socket().getLocalPort() < PortChanger.MIN_PORT) {
      try (server) {
        listen(route);
      }
    } else {
      server.register(selector, SelectionKey.OP_ACCEPT);
      servers.put(route, server);
    }
  }

  /**
   * Returns the loopback address at which the programs reach a branch. If possible, it is the
   * branch's own, because some branches look for that in {@code InitBranch}.
   */
  public InetAddress host(String branch) {
    InetAddress own = requireNonNull(branches.get(branch)).socket().getInetAddress();
    return own instanceof Inet4Address && own.isLoopbackAddress()
        ? own
        : InetAddress.ofLiteral("127.0.0.1");
  }

  /** Returns the port at which {@code from} reaches the branch {@code to}. */
  public int port(String from, String to) {
    return from.equals(to)
        ? requireNonNull(branches.get(to)).socket().getPort()
        : requireNonNull(servers.get(new Route(from, to))).socket().getLocalPort();
  }

  /** Returns the milliseconds since the round started. */
  public long now() {
    return recording.now;
  }

  /** Returns what has happened so far. Throws if the proxy itself has failed. */
  public synchronized Traffic traffic() throws IOException {
    if (loop.isCompletedExceptionally()) {
      throw new IOException("Cutline's proxy failed: " + loop.exceptionNow(), loop.exceptionNow());
    }
    return recording.traffic(List.copyOf(branches.keySet()));
  }

  private void run() {
    try {
      for (long last = System.nanoTime(); !isClosed && !recording.isFull(); ) {
        selector.selectedKeys().clear();
        selector.select(TICK);
        long passed = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - last);
        last += TimeUnit.MILLISECONDS.toNanos(passed);
        step(recording.now + Math.min(passed, MAX_TICK));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized void step(long now) throws IOException {
    if (now / QUEUE_INTERVAL > recording.now / QUEUE_INTERVAL) {
      findLateReads();
    }
    recording.now = now;
    for (Source source : sources) {
      if (source.socket.isReadable() && !recording.isFull()) {
        read(source);
      }
    }
    for (Map.Entry<Route, ServerSocketChannel> server : servers.entrySet()) {
      if (selector.selectedKeys().contains(server.getValue().keyFor(selector))
          && sources.size() < MAX_SOCKETS) {
        Optional.ofNullable(server.getValue().accept())
            .ifPresent(socket -> accept(server.getKey(), socket));
      }
    }
    busy.removeIf(Lane::deliver);
    for (var all = sources.iterator(); all.hasNext(); ) {
      Endpoint socket = all.next().socket;
      if (socket.flush()) {
        socket.close();
        all.remove();
      }
    }
  }

  /** Usually, a branch shows that it has read a connection by closing it. Some never do. */
  private void findLateReads() throws IOException {
    List<Endpoint> unclosed =
        sources.stream()
            .filter(each ->
                each.flow.route.isChannel() && each.socket.sinceEnd() > schedule.maxReadDelay())
            .map(Source::socket)
            .toList();
    if (!unclosed.isEmpty()) {
      ReceiveQueues queues = new ReceiveQueues();
      for (Endpoint socket : unclosed) {
        if (socket.hasJustBeenRead(queues)) {
          recording.note(Occurrence.Type.READ_LATE);
        }
      }
    }
  }

  private void accept(Route route, SocketChannel socket) {
    boolean isFirst = !lanes.containsKey(route);
    boolean isChannel = route.isChannel();
    SocketChannel unused = requireNonNull(branches.get(route.to()));
    Endpoint caller =
        new Endpoint(
            route.from(), socket, socket.socket().getRemoteSocketAddress(), selector, recording);
    Endpoint branch =
        new Endpoint(
            route.to(),
            isFirst && !isChannel ? unused : null,
            unused.socket().getRemoteSocketAddress(),
            selector,
            recording);
    Map<Integer, Integer> ports = new HashMap<>();
    if (!isChannel) {
      branches.keySet().forEach(name -> ports.put(port(CONTROLLER, name), port(route.to(), name)));
    }
    Lane lane =
        lanes.computeIfAbsent(
            route, _ -> isChannel ? new Lane(schedule, recording, true) : commands);
    Lane replies = new Lane(schedule, recording, isChannel);
    Route reverse = new Route(route.to(), route.from());
    Flow there = new Flow(route, ++connections, branch, lane, schedule, recording);
    Flow back = new Flow(reverse, connections, caller, replies, schedule, recording);
    sources.add(new Source(caller, branch, there, new PortChanger(ports)));
    sources.add(new Source(branch, caller, back, new PortChanger(Map.of())));
    caller.connect();
    there.open(isFirst);
    busy.add(lane);
  }

  private void read(Source source) {
    Flow flow = source.flow;
    String from = flow.route.from();
    ByteString bytes = source.socket.read(buffer);
    busy.add(flow.lane);
    if (bytes == null) {
      flow.end(source.ports.rest());
      if (flow.route.isChannel() && source.socket.sinceEnd() > schedule.maxReadDelay()) {
        recording.note(Occurrence.Type.READ_LATE);
      }
      if (flow.route.to().equals(CONTROLLER) && !source.other.isInputEnded) {
        recording.hangUps.add(flow.connection);
      }
      return;
    }
    if (flow.isNew() && flow.route.isChannel()) {
      recording.usesPorts |=
          bytes.toString(ISO_8859_1).contains(Integer.toString(port(from, from)));
    }
    flow.read(source.ports.change(bytes));
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    loop.exceptionally(_ -> null).join();
    selector.close();
    sources.forEach(source -> source.socket.close());
    for (ServerSocketChannel server : servers.values()) {
      server.close();
    }
  }
}
