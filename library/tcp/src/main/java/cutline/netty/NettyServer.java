package cutline.netty;

import cutline.runtime.network.Network;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;

/** A server of a {@link NettyNetwork}, with counts of its connections. */
public final class NettyServer implements Network.Server {

  private final Channel listening;
  private final Admission admission;

  NettyServer(Channel listening, Admission admission) {
    this.listening = listening;
    this.admission = admission;
  }

  @Override
  public InetSocketAddress address() {
    return (InetSocketAddress) listening.localAddress();
  }

  /** Returns how many connections have arrived, including rejected ones. */
  public long accepted() {
    return admission.asked.sum();
  }

  /** Returns how many connections are open now. */
  public int connections() {
    return admission.connections.size();
  }

  /** Returns how many connections this server has closed for a reason. */
  public long rejected(Rejection reason) {
    return admission.rejections.of(reason);
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  void disconnectAll() {
    admission.connections.forEach(Channel::close);
  }

  @Override
  public void close() {
    // Close the connections first, because UDP needs the listening socket to notify their peers.
    admission.connections.close().awaitUninterruptibly();
    listening.close().awaitUninterruptibly();
  }
}
