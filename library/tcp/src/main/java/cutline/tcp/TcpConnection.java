package cutline.tcp;

import cutline.netty.ConnectionLimits;
import cutline.netty.Frames;
import cutline.netty.NettyConnection;
import cutline.netty.Rejections;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One end of a TCP connection, after the handshake. Sent frames go through a queue, because Netty
 * keeps writes in order only on a single thread.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class TcpConnection extends NettyConnection {

  /** How long the peer may take to read the last bytes after this side has closed. */
  private static final int LINGER_SECONDS = 5;

  private final Channel channel;
  private final Queue<ByteBuf> queue = new ConcurrentLinkedQueue<>();
  private final AtomicLong unread = new AtomicLong();
  private final AtomicLong reads = new AtomicLong();
  private final AtomicBoolean drainDue = new AtomicBoolean();

  TcpConnection(
      Channel channel,
      String remote,
      ConnectionLimits limits,
      Rejections rejections,
      Runnable proven) {
    super(channel, remote, limits, rejections, proven);
    this.channel = channel;
  }

  @Override
  public void send(List<byte[]> frames) {
    int size = Frames.size(frames);
    if (size == 0 || isClosing() || !channel.isActive()) {
      return;
    }
    long before = unread.getAndAdd(size);
    // If the peer has read everything, send the batch even if it exceeds the limit. Otherwise, the
    // batch would be retried forever.
    if (before > 0 && before + size > maxUnread()) {
      cutOff(before);
      return;
    }
    ByteBuf buffer = channel.alloc().directBuffer(size, size);
    frames.forEach(frame -> Frames.write(frame, buffer));
    queue.add(buffer);
    if (drainDue.compareAndSet(false, true)) {
      later(this::drain);
    }
  }

  private void drain() {
    drainDue.set(false);
    for (ByteBuf buffer = queue.poll(); buffer != null; buffer = queue.poll()) {
      int size = buffer.readableBytes();
      channel.write(buffer).addListener(done -> unread.addAndGet(-size));
    }
    channel.flush();
  }

  @Override
  protected void discard() {
    for (ByteBuf buffer = queue.poll(); buffer != null; buffer = queue.poll()) {
      buffer.release();
    }
  }

  @Override
  public void pauseReading() {
    if (!isClosing()) {
      channel.config().setAutoRead(false);
    }
  }

  @Override
  public void resumeReading() {
    channel.config().setAutoRead(true);
  }

  /**
   * Closes only the sending side at first. If a socket is closed before all incoming bytes are
   * read, the peer might not receive the last bytes sent to it.
   */
  @Override
  protected void closeGracefully() {
    drain();
    if (channel.isActive()) {
      resumeReading();
      Future<?> deadline =
          channel.eventLoop().schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
      channel.closeFuture().addListener(done -> deadline.cancel(false));
      channel
          .writeAndFlush(Unpooled.EMPTY_BUFFER)
          .addListener(done -> ((DuplexChannel) channel).shutdownOutput());
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    reads.incrementAndGet();
    batchEnd();
  }

  @Override
  public long reads() {
    return reads.get();
  }
}
