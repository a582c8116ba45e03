package cutline.netty;

import cutline.runtime.Network;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;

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

  public long accepted() {
    return admission.asked.sum();
  }

  public int connections() {
    return admission.connections.size();
  }

  public long rejected(Rejection reason) {
    return admission.rejections.of(reason);
  }

  @Override
  public void close() {
    // Close the connections first, because UDP needs the listening socket to notify their peers.
    admission.connections.close().awaitUninterruptibly();
    listening.close().awaitUninterruptibly();
  }
}
