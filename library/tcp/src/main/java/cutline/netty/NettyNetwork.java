package cutline.netty;

import cutline.runtime.files.UserKey;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A network that uses Netty. Each connection belongs to one of Netty's threads. */
public abstract class NettyNetwork implements Network {

  /** The version of Cutline's protocol, over both TCP and UDP. */
  public static final byte VERSION = 4;

  private static final int FIRST_UNPRIVILEGED_PORT = 1024;

  /** The limits for both dialed and accepted connections. */
  protected final ConnectionLimits limits;

  /** Counts rejections of dialed connections. Each server has its own counts. */
  protected final Rejections rejections = new Rejections(OwnFault.LOG);

  /** Subclasses add each dialed connection here, so that it closes with the network. */
  protected final ChannelGroup dialed;

  private final EventLoopGroup group;
  private final boolean hasCredentials;
  private volatile @Nullable UserKey key;
  private final Set<NettyServer> servers = ConcurrentHashMap.newKeySet();
  private boolean isClosing;

  /**
   * {@code name} is the prefix of the threads' names. Without credentials, no certificates are
   * checked.
   */
  protected NettyNetwork(
      String name,
      int threads,
      IoHandlerFactory handlers,
      ConnectionLimits limits,
      @Nullable Credentials credentials) {
    this.limits = limits;
    this.hasCredentials = credentials != null;
    // Check the credentials before creating any threads, so that there is nothing to clean up if
    // the credentials are unusable.
    Runnable warning = credentials == null ? null : credentials.warning();
    group =
        new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), handlers);
    dialed = connections();
    if (warning != null) {
      var _ = group.next().scheduleAtFixedRate(warning, 0, 1, TimeUnit.DAYS);
    }
  }

  /**
   * Rejects peers on this machine that don't have this key. The key has no effect on a network with
   * credentials.
   */
  public final void requireSameUser(UserKey shared) throws IOException {
    var _ = shared.sign(new byte[0]); // An unusable key must fail early.
    key = hasCredentials ? null : shared;
  }

  /**
   * Returns a connection's first handler, which checks that both ends belong to the same user.
   * {@code server} is the dialed address, and {@code dialer} supplies the dialing side's address.
   */
  protected final ChannelHandler sameUser(
      boolean dials, InetSocketAddress server, Supplier<SocketAddress> dialer) {
    return SameUser.on(key, dials, server, dialer);
  }

  /**
   * Creates a group of connections. A connection that is added to a closed group is closed
   * immediately.
   */
  protected final ChannelGroup connections() {
    return new DefaultChannelGroup(group.next(), true);
  }

  /** Returns a handler that calls {@code prepare} once for each new channel. */
  public static <C extends Channel> ChannelInitializer<C> initializer(Consumer<C> prepare) {
    return new ChannelInitializer<>() {
      @Override
      protected void initChannel(C channel) {
        prepare.accept(channel);
      }
    };
  }

  /** Opens a server's socket. Implementations must ask {@code admission} about each connection. */
  protected abstract ChannelFuture bind(
      EventLoopGroup by, InetSocketAddress address, Admission admission);

  /**
   * Connects to a peer. Implementations must report the result to the dialer exactly once, on the
   * given thread.
   */
  protected abstract void connect(
      EventLoop by, InetSocketAddress address, String peer, Transport.Dialer dialer);

  @Override
  public final NettyServer listen(InetSocketAddress bind, Transport.Acceptor acceptor)
      throws IOException {
    Admission admission =
        new Admission(acceptor, connections(), limits, new Rejections(OwnFault.LOG));
    ChannelFuture bound = bind(group, bind, admission).awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(whyNot(bind, bound.cause()), bound.cause());
    }
    NettyServer server = new NettyServer(bound.channel(), admission);
    servers.add(server);
    return server;
  }

  private static String whyNot(InetSocketAddress address, Throwable cause) {
    String host = address.getHostString();
    String port = "port " + address.getPort() + " on " + host;
    if (address.isUnresolved()) {
      return "host " + host + " is unknown";
    }
    // All failures to bind have the same type, and their messages depend on the locale.
    try {
      new DatagramSocket(0, address.getAddress()).close();
    } catch (SocketException e) {
      return host + " is not an address of this machine";
    }
    return cause instanceof IOException && address.getPort() >= FIRST_UNPRIVILEGED_PORT
        ? port + " is taken"
        : "cannot listen on " + port + ": " + cause.getMessage();
  }

  /** The address is {@code null} if the peer left before its connection was accepted. */
  public static String text(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress internet
        ? NetUtil.toSocketAddressString(internet)
        : "a peer";
  }

  @Override
  public final void dial(InetSocketAddress address, Transport.Dialer dialer) {
    String host = address.getHostString();
    if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
      resolve(address, dialer);
    } else { // Looking up a name can be slow, so it gets its own thread.
      Thread.ofPlatform().daemon().name("cutline-dial").start(() -> resolve(address, dialer));
    }
  }

  private void resolve(InetSocketAddress address, Transport.Dialer dialer) {
    try {
      InetAddress host = InetAddress.getByName(address.getHostString());
      InetSocketAddress resolved = new InetSocketAddress(host, address.getPort());
      String peer = text(address);
      EventLoop loop = group.next();
      begin(loop, () -> connect(loop, resolved, peer, dialer));
    } catch (UnknownHostException e) {
      dialer.failed(DialFailure.of("host " + address.getHostString() + " is unknown"));
    } catch (RejectedExecutionException e) {
      dialer.failed(DialFailure.of("this network is closed"));
    }
  }

  /** Rejects the dial if the network is closing, because the event loop might never run it. */
  private synchronized void begin(EventLoop loop, Runnable dial) {
    if (isClosing) {
      throw new RejectedExecutionException();
    }
    loop.execute(dial);
  }

  @Override
  public final ScheduledExecutorService executor() {
    return group.next();
  }

  /** Ends the connections that exist now, without waiting. New ones can still be made. */
  @SuppressWarnings("FutureReturnValueIgnored")
  public final void disconnectAll() {
    servers.forEach(NettyServer::disconnectAll);
    dialed.forEach(Channel::close);
  }

  /** Returns how many dialed connections this network has closed for a reason. */
  public final long rejected(Rejection reason) {
    return rejections.of(reason);
  }

  @Override
  public void close() {
    synchronized (this) {
      isClosing = true;
    }
    // Close connections while the threads are still running, so that all receivers are notified.
    servers.forEach(NettyServer::close);
    dialed.close().awaitUninterruptibly();
    group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}
