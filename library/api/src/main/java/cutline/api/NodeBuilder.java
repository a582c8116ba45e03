package cutline.api;

import cutline.netty.ConnectionLimits;
import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import cutline.postgres.PostgresStore;
import cutline.postgres.Schema;
import cutline.rocksdb.WaitingStore;
import cutline.runtime.EngineService;
import cutline.runtime.RequestSettings;
import cutline.runtime.files.UserKey;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Store;
import cutline.tcp.TcpNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Configures and starts a node. Call {@link Cutline#node} to get a builder. */
public final class NodeBuilder<S, M, A extends Application<S, M>> {

  private final String name;
  private final A application;
  private final Map<String, List<InetSocketAddress>> peers = new TreeMap<>();
  private String system = "cutline";
  private int port = -1;
  private @Nullable String host;
  private @Nullable StoreChoice storeChoice;
  private boolean isStandby;
  private boolean isInsecure;
  private Duration hangTimeout = Duration.ofSeconds(30);
  private @Nullable Path snapshot;
  private @Nullable Credentials credentials;
  private @Nullable Codec<S, M> codec;
  private RequestSettings<M> settings = RequestSettings.defaults();

  private interface StoreOpener {
    Store open(Consumer<String> report, NettyNetwork network) throws Store.StoreException;
  }

  /** The store that the user has chosen. Error messages refer to it by its description. */
  private record StoreChoice(String description, boolean isDatabase, StoreOpener opener) {}

  NodeBuilder(String name, A application) {
    this.name = name;
    this.application = application;
  }

  /**
   * Sets the name of the system that the node belongs to. Nodes in different systems can't connect
   * to each other. The default name is {@code cutline}.
   */
  public NodeBuilder<S, M, A> system(String system) {
    this.system = system;
    return this;
  }

  /**
   * Sets the port to listen on. With {@link #tls} or {@link #insecure}, the node listens on all
   * addresses. Otherwise, only nodes on this machine can connect, and the node listens on the host
   * that its {@link #peers} entry lists with this port.
   */
  public NodeBuilder<S, M, A> listen(int port) {
    this.port = port;
    return this;
  }

  /**
   * Like {@link #listen(int)}, but listens on one address of this machine. The address {@code
   * 0.0.0.0} stands for all addresses. Any address but a loopback address needs {@link #tls} or
   * {@link #insecure}.
   */
  public NodeBuilder<S, M, A> listen(String address, int port) {
    host = address;
    this.port = port;
    return this;
  }

  /**
   * Adds nodes to the system, with their names and addresses ({@code host:port}). If you include
   * this node, you can leave out {@link #listen(int)}. A host on the network needs {@link #tls} or
   * {@link #insecure}.
   *
   * <p>To add a node to a running system, put it into everyone's peers, and restart the nodes one
   * at a time. Until all have the same peers, snapshots and restores are refused, and earlier
   * snapshots can no longer be restored. A name can be taken out again only if that node has never
   * connected, and no message is waiting for it. Otherwise, {@link #start} fails.
   *
   * <p>For a node with a {@link #standby}, list every address at which it may run, as in {@code
   * b1:7101,b2:7101}. Each process of that node then needs {@code listen}. If a host's name has
   * several addresses, all of them are dialed.
   *
   * @throws IllegalArgumentException if an address doesn't have the form {@code host:port}
   */
  public NodeBuilder<S, M, A> peers(Map<String, String> addresses) {
    addresses.forEach((peer, address) -> peers.put(peer, PeerAddresses.parse(peer, address)));
    return this;
  }

  /**
   * Sets the directory in which the node stores its state, so that the node can resume after a
   * restart. At first, it must be missing or empty, except for {@code lost+found}. A store or
   * {@link #inMemory} is required.
   *
   * @throws IllegalStateException if your build has excluded RocksDB
   */
  public NodeBuilder<S, M, A> store(Path directory) {
    Dependencies.requireRocksDb();
    StoreOpener opener = (report, network) -> new WaitingStore(directory, report);
    storeChoice = new StoreChoice(directory.toString(), /* isDatabase= */ false, opener);
    return this;
  }

  /**
   * Keeps the node's state in PostgreSQL, so that the node can resume on any machine. The state is
   * found by the node's name, so give each system its own schema. The first start creates the
   * tables.
   *
   * <p>The node keeps one connection, and ends it physically when it is closed. While the database
   * is unavailable, pending calls wait, even reads, and new ones are refused with {@link
   * RefusedException.Reason#STORE_UNAVAILABLE}. That includes any failure to connect again, such as
   * a rejected password. Only the first connection must succeed at once.
   *
   * <p>While that connection lasts, no second process can take over under this name. Once it has
   * broken, one can. The first process then confirms nothing more, and stops within seconds once it
   * can reach the primary.
   *
   * @param database connects to the primary server with PostgreSQL's JDBC driver, such as a {@code
   *     PGSimpleDataSource}. {@link #start} refuses a transaction pooler
   * @param schema the exact name of an existing schema, without quotes. The connection's own schema
   *     doesn't matter
   */
  public NodeBuilder<S, M, A> store(DataSource database, String schema) {
    return store(database, Schema.named(schema));
  }

  /**
   * Like {@link #store(DataSource, String)}, in the schema that the first connection has. A pool
   * can lose that setting, so {@link #start} refuses a schema that isn't the URL's {@code
   * currentSchema}. If nothing names a schema, it refuses a new store while another schema has a
   * node of this name.
   */
  public NodeBuilder<S, M, A> store(DataSource database) {
    return store(database, Schema.OF_SESSION);
  }

  private NodeBuilder<S, M, A> store(DataSource database, Schema schema) {
    Objects.requireNonNull(database);
    // While a node waits for its database, a standby may replace it. So it disconnects from its
    // peers, or its old connections would keep the new owner from connecting to them.
    StoreOpener opener =
        (report, network) ->
            new PostgresStore(
                database,
                schema,
                name,
                isStandby ? this::standBy : null,
                report,
                network::disconnectAll);
    storeChoice = new StoreChoice("its database", /* isDatabase= */ true, opener);
    return this;
  }

  private void standBy() {
    Codec<S, M> chosen = Objects.requireNonNull(codec);
    Thread.ofPlatform().name("warm-up").daemon().start(() -> WarmUp.run(chosen));
    Node.LOG.log(Level.INFO, name + " is owned by another process, so this one stands by");
  }

  /**
   * Makes {@link #start} wait until no other process owns this node, and then take over. Start
   * several processes with the same settings, except for {@code listen}, and list all their
   * addresses in everyone's {@link #peers}. The first becomes the owner. Another takes over once
   * the owner is closed, has stopped, {@linkplain #hangTimeout hangs}, has sent no heartbeat for
   * five seconds, or has lost its session with the {@linkplain #store(DataSource) database}, which
   * this setting requires. A waiting process neither listens on its port nor reads the state. To
   * take over sooner, it warms up its JVM, with two toy nodes that talk over the loopback interface
   * for a moment.
   */
  public NodeBuilder<S, M, A> standby() {
    isStandby = true;
    return this;
  }

  /**
   * Sets how long one call to your code may run before the node counts as hung; by default, 30
   * seconds. A hung node logs its thread's stack, isn't {@linkplain Node#isUp up}, and lets a
   * {@link #standby} take over. If none does, the node continues when the code returns. A message
   * or timer whose handler never returns is {@linkplain BlockedChannel blocked} in the next
   * process. Loading or restoring a large state isn't a hang, however long it takes.
   *
   * @throws IllegalArgumentException if the timeout is less than a second
   */
  public NodeBuilder<S, M, A> hangTimeout(Duration timeout) {
    if (timeout.toSeconds() < 1) {
      throw new IllegalArgumentException(
          "the hang timeout must be at least a second, not " + timeout);
    }
    hangTimeout = timeout;
    return this;
  }

  /**
   * Keeps the node's state and its unacknowledged messages only in memory, for example in tests.
   * All of it is lost when the node stops, so the node can't rejoin the others.
   */
  public NodeBuilder<S, M, A> inMemory() {
    StoreOpener opener = (report, network) -> new MemoryStore();
    storeChoice = new StoreChoice("its memory", /* isDatabase= */ false, opener);
    return this;
  }

  /**
   * Starts a new system from a file written by {@link GlobalSnapshot#save}. All nodes in the new
   * system need the same file, the same {@link #peers} and a new store. They refuse connections
   * from all other nodes, including those in the old system.
   *
   * <p>This node starts with its state, keyed state and timers from the snapshot, and receives the
   * messages that were in flight to it. If the node isn't in the snapshot, it starts with the
   * application's initial state. Every process in the snapshot must be one of the peers; see {@link
   * GlobalSnapshot#without}.
   *
   * <p>The snapshot is applied only at the first start. Later starts resume from the store, with or
   * without this setting, also after you have added nodes. If the first start is interrupted,
   * repeat it with this setting. The whole file must fit into two thirds of the heap.
   */
  public NodeBuilder<S, M, A> startFrom(Path savedSnapshot) {
    snapshot = savedSnapshot;
    return this;
  }

  /**
   * Makes this node and its peers prove their identity to each other with certificates. All nodes
   * in the system need this setting.
   *
   * @param certificates the directory with this node's certificate, as created by {@code cutline
   *     certificates}
   */
  public NodeBuilder<S, M, A> tls(Path certificates) {
    credentials = new Credentials(certificates);
    return this;
  }

  /**
   * Lets this node talk to other machines without {@link #tls}. Anyone who can reach its port can
   * then pose as a peer, and so read and change the system's state. Use this only if something
   * else, such as a service mesh, keeps strangers out. With {@code tls}, this setting has no
   * effect.
   */
  public NodeBuilder<S, M, A> insecure() {
    isInsecure = true;
    return this;
  }

  /**
   * Sets the codec that converts states and messages to bytes, such as {@link Codec#json}. This
   * setting is required.
   */
  public NodeBuilder<S, M, A> codec(Codec<S, M> codec) {
    this.codec = codec;
    return this;
  }

  /**
   * Adds a service, which the application can call with {@link Context#request}.
   *
   * @param name the sender of the service's answers: 1 to 40 ASCII letters, digits, {@code _},
   *     {@code .} or {@code -}. No node may have the same name. Stored requests and their ids refer
   *     to it, so don't change it
   * @param limit how many attempts may run at once, from 1 to 1,000. One that has timed out no
   *     longer counts
   * @param timeout after how long an attempt is interrupted and counts as failed; at most a day
   * @throws IllegalArgumentException if the name is taken, or an argument is out of range
   */
  public NodeBuilder<S, M, A> service(
      String name, int limit, Duration timeout, Service<M> service) {
    var threads = new ServiceThreads<>(name, limit, Objects.requireNonNull(service));
    settings = settings.withService(name, new EngineService<>(limit, timeout, threads));
    return this;
  }

  /**
   * Sets how long the node keeps each reply to a {@linkplain Node#request request}, and each
   * {@linkplain Context#settle settlement}; by default, 60 days. After that, the same key counts as
   * a new request, so choose more time than your providers keep an id. Only the time for which the
   * node runs counts, and it may keep them a tenth longer. They are in the store, and while that is
   * nearly full, new keys are refused with {@link RefusedException.Reason#BUSY}.
   *
   * @throws IllegalArgumentException unless the time is from a second to 3,650 days
   */
  public NodeBuilder<S, M, A> keepReplies(Duration time) {
    settings = settings.withRetention(time);
    return this;
  }

  /**
   * Starts the node, or resumes it if it has run before.
   *
   * <p>This method doesn't wait for the peers, but the node first runs a <em>start-up check</em>. A
   * node that started from an old copy of its store could repeat what it has already done, and only
   * its peers can notice that. So it confirms no call, no read and no timer until they have
   * verified its store.
   *
   * <p>If the store hasn't moved, or is {@linkplain #inMemory in memory}, the check skips peers
   * that it can't reach. If the store is new, has only run without peers, or was copied, reloaded
   * or promoted, the check waits for every peer. If a peer reports that the store is stale, all
   * calls are refused with {@link RefusedException.Reason#OUTDATED_STATE}.
   *
   * <p>Without {@link #tls}, nodes on the same machine accept each other only if they run as the
   * same user. They prove it with the secret in {@code ~/.cutline/key}, which this method creates
   * if necessary. To use another file, set the environment variable {@code CUTLINE_KEY}.
   *
   * @throws IOException if the stored state or the snapshot can't be used, the port is taken, or
   *     the thread is interrupted while it waits as a {@link #standby}; the message says why
   * @throws IllegalStateException if a required setting is missing, such as {@link #tls} for an
   *     address on the network; the message says which
   */
  public Node<S, M, A> start() throws IOException {
    Codec<S, M> chosen = codec;
    List<InetSocketAddress> own = peers.getOrDefault(name, List.of());
    if (port < 0 && own.size() == 1) {
      port = own.getFirst().getPort();
    }
    if (chosen == null) {
      throw new IllegalStateException(name + " needs a codec");
    }
    if (port < 0) {
      throw new IllegalStateException(
          "%s needs a port to listen on: %s"
              .formatted(
                  name,
                  own.isEmpty()
                      ? "add its own address to the peers"
                      : "it has several addresses, so choose one with listen"));
    }
    if (isStandby && (storeChoice == null || !storeChoice.isDatabase())) {
      throw new IllegalStateException(
          name + " needs a database for standby(): call store(dataSource)");
    }
    if (storeChoice == null) {
      throw new IllegalStateException(
          name
              + " needs a place for its state: call store(directory), or inMemory() if it may be lost");
    }
    settings.requireOtherNames(peers.keySet());
    settings.requireOtherNames(List.of(name));
    InetSocketAddress address = address();
    NettyNetwork network = network();
    try {
      if (credentials == null) {
        network.requireSameUser(UserKey.ofThisUser());
      }
      Store store = storeChoice.opener().open(line -> Node.LOG.log(Level.WARNING, line), network);
      var node =
          new NodeStart<>(
                  system,
                  name,
                  application,
                  chosen,
                  settings,
                  peers,
                  address,
                  snapshot,
                  hangTimeout)
              .run(network, store, storeChoice.description());
      if (isStandby) {
        Node.LOG.log(Level.INFO, "{0} is now owned by this process", name);
      }
      return node;
    } catch (Store.StoreException e) {
      network.close();
      throw new IOException(e.getMessage(), e);
    } catch (Throwable e) {
      network.close();
      throw e;
    }
  }

  private NettyNetwork network() throws IOException {
    try {
      return new TcpNetwork(1, ConnectionLimits.DEFAULT, credentials);
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private InetSocketAddress address() {
    if (credentials != null || isInsecure) {
      return host == null ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }
    // A node trusts the peers that it dials as much as those that dial it, so both must be here.
    peers.forEach((peer, all) -> {
      for (InetSocketAddress at : all) {
        if (!isHere(at.getHostString())) {
          throw unprotected(
              "%s is on another machine (%s:%s)".formatted(peer, at.getHostString(), at.getPort()));
        }
      }
    });
    InetSocketAddress address = host == null ? listedAddress() : new InetSocketAddress(host, port);
    if (!address.isUnresolved() && !address.getAddress().isLoopbackAddress()) {
      throw unprotected(
          "%s would listen on %s, which other machines can reach"
              .formatted(name, address.getHostString()));
    }
    return address;
  }

  private static IllegalStateException unprotected(String reason) {
    return new IllegalStateException(
        reason
            + ": give each node a certificate with tls(directory), or call insecure() if anyone on the network may read and change the state");
  }

  private InetSocketAddress listedAddress() {
    List<InetSocketAddress> own = peers.get(name);
    if (own == null) {
      return new InetSocketAddress("localhost", port);
    }
    List<InetSocketAddress> listed = own.stream().filter(each -> each.getPort() == port).toList();
    return new InetSocketAddress(
        (listed.size() == 1 ? listed : own).getFirst().getHostString(), port);
  }

  private static boolean isHere(String host) {
    try {
      return InetAddress.getByName(host).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false; // We can't tell, so the caller refuses the host as it would a remote one.
    }
  }
}
