package cutline.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import jdk.net.ExtendedSocketOptions;

/** The implementations of sockets that Netty can use. */
public enum Sockets {
  /** Netty's native code, which works only on Linux. */
  EPOLL(EpollServerSocketChannel.class, EpollSocketChannel.class, EpollDatagramChannel.class),
  /** The JDK's sockets, which work everywhere. */
  NIO(NioServerSocketChannel.class, NioSocketChannel.class, NioDatagramChannel.class);

  private static final int IDLE_SECONDS = 5;
  private static final int PROBE_SECONDS = 2;
  private static final int PROBES = 3;

  /** The class of listening TCP sockets. */
  public final Class<? extends ServerChannel> server;

  /** The class of TCP connections. */
  public final Class<? extends Channel> client;

  /** The class of UDP sockets. */
  public final Class<? extends DatagramChannel> datagrams;

  Sockets(
      Class<? extends ServerChannel> server,
      Class<? extends Channel> client,
      Class<? extends DatagramChannel> datagrams) {
    this.server = server;
    this.client = client;
    this.datagrams = datagrams;
  }

  /** Returns the fastest implementation that works on this machine. */
  public static Sockets best() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }

  /** Returns what an event loop needs to serve these sockets. */
  public IoHandlerFactory handlers() {
    return this == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
  }

  /**
   * Makes a TCP connection notice within 11 s that the other host is gone. With {@link #NIO}, this
   * can take longer while data is being sent.
   */
  public void keepAlive(ChannelConfig config) {
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
    if (this == EPOLL) {
      config.setOption(EpollChannelOption.TCP_KEEPIDLE, IDLE_SECONDS);
      config.setOption(EpollChannelOption.TCP_KEEPINTVL, PROBE_SECONDS);
      config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
      config.setOption(EpollChannelOption.TCP_USER_TIMEOUT, 10_000);
    } else {
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), IDLE_SECONDS);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), PROBE_SECONDS);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    }
  }
}
