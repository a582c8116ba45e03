package cutline.netty;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Identity;
import cutline.runtime.network.Transport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One side of a connection. The receiver learns exactly once that the connection has closed. */
@SuppressWarnings("FutureReturnValueIgnored")
public abstract class NettyConnection extends ChannelInboundHandlerAdapter implements Connection {

  private final Channel channel;
  private final String remote;
  private final Rejections rejections;
  private final Runnable proven;
  private final AtomicBoolean closing = new AtomicBoolean();
  private volatile int maxUnread;
  private volatile @Nullable Identity identity;

  // The following fields are used only on the channel's thread.
  private Transport.@Nullable Receiver receiver;
  private boolean heard;
  private boolean batchBegun;

  /** {@code proven} runs when the first frame arrives, or when a frame is no longer expected. */
  protected NettyConnection(
      Channel channel,
      String remote,
      ConnectionLimits limits,
      Rejections rejections,
      Runnable proven) {
    this.channel = channel;
    this.remote = remote;
    this.rejections = rejections;
    this.proven = proven;
    this.maxUnread = limits.queuedBytes();
  }

  // The following methods may be called on any thread.

  @Override
  public final String remote() {
    return remote;
  }

  @Override
  public final @Nullable Identity identity() {
    return identity;
  }

  @Override
  public final void limitUnread(int bytes) {
    maxUnread = bytes;
  }

  /** Returns how many bytes the peer may leave unread. */
  protected final int maxUnread() {
    return maxUnread;
  }

  @Override
  public final void close() {
    if (closing.compareAndSet(false, true)) {
      later(this::finish);
    }
  }

  /** Returns whether the connection has started to close, or has closed. */
  public final boolean isClosing() {
    return closing.get();
  }

  /** Closes the connection at once, because the peer has left this many bytes unread. */
  protected final void cutOff(long unread) {
    if (closing.compareAndSet(false, true)) {
      rejections.count(remote, Rejection.UNREAD, "it left " + unread + " bytes unread");
      channel.close();
    }
  }

  /** Runs an action on the channel's thread, after the actions that are already queued there. */
  protected final void later(Runnable action) {
    try {
      channel.eventLoop().execute(action);
    } catch (RejectedExecutionException e) {
      // The event loop has ended, so all its connections are closed.
      discard();
    }
  }

  /** Releases the queued frames, which can no longer be sent. May be called more than once. */
  protected abstract void discard();

  // The following methods run only on the channel's thread.

  /** Sends all queued frames, and then waits for the peer to close the connection. */
  protected abstract void closeGracefully();

  private void finish() {
    stopDelivering();
    closeGracefully();
  }

  /** {@code proven} is the peer's identity, or {@code null} if no proof is required. */
  public final void open(
      @Nullable Identity proven, Function<Connection, Transport.Receiver> receivers) {
    identity = proven;
    try {
      receiver = receivers.apply(this);
    } catch (RuntimeException | Error e) {
      fault(e);
    }
  }

  private void prove() {
    if (!heard) {
      heard = true;
      proven.run();
    }
  }

  /** Passes a frame to the receiver. Closes the connection if the receiver throws an exception. */
  public final void deliver(byte[] frame) {
    Transport.Receiver to = receiver;
    prove();
    if (to == null || closing.get()) {
      return;
    }
    batchBegun = true;
    try {
      to.received(frame);
    } catch (MalformedException e) {
      rejections.count(remote, Rejection.FRAME, String.valueOf(e.getMessage()));
      close();
    } catch (RuntimeException | Error e) {
      fault(e);
    }
  }

  /** Tells the receiver that it now has all the frames that arrived together. */
  protected final void batchEnd() {
    Transport.Receiver to = receiver;
    if (batchBegun && to != null) {
      batchBegun = false;
      try {
        to.batchEnd();
      } catch (RuntimeException | Error e) {
        fault(e);
      }
    }
  }

  /** Tells the receiver that the connection has ended, unless it already knows. */
  protected final void stopDelivering() {
    closing.set(true);
    prove();
    batchEnd();
    Transport.Receiver last = receiver;
    receiver = null;
    if (last != null) {
      try {
        last.closed();
      } catch (RuntimeException | Error e) {
        fault(e);
      }
    }
  }

  private void fault(Throwable e) {
    OwnFault.log(remote, e);
    close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    discard();
    stopDelivering();
    context.fireChannelInactive();
  }

  @Override
  public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    failed(cause);
  }

  /** Closes the connection at once. Logs the cause, unless it is an ordinary network error. */
  protected void failed(Throwable cause) {
    String unproven = Credentials.failure(cause);
    if (cause instanceof CorruptedFrameException) {
      rejections.count(remote, Rejection.PROTOCOL, String.valueOf(cause.getMessage()));
    } else if (unproven != null) {
      rejections.count(remote, Rejection.UNPROVEN, unproven);
    } else {
      OwnFault.logUnlessNetwork(remote, cause);
    }
    channel.close();
  }
}
