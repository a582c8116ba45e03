package cutline.quic;

import cutline.netty.ConnectionLimits;
import cutline.netty.Credentials;
import cutline.netty.Frames;
import cutline.netty.NettyConnection;
import cutline.netty.NettyNetwork;
import cutline.netty.Rejections;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamPriority;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * One end of a connection between two processes.
 *
 * <p>Closing takes two steps, because closing a QUIC connection discards data in flight. The side
 * that wants to close sends {@link Control.End} with the number of its streams. Once the other side
 * has received all these streams, it closes the QUIC connection.
 */
@SuppressWarnings("FutureReturnValueIgnored")
abstract class QuicConnection extends NettyConnection {

  /** The maximum number of outgoing streams whose data QUIC has not fully accepted yet. */
  private static final int MAX_WRITING = 8;

  private static final int MAX_HELD = 16 * 1024 * 1024;

  /** A closing connection is dropped if the peer reads no data for this long. */
  private static final int LINGER_SECONDS = 10;

  /**
   * After this many periods of {@link #LINGER_SECONDS}, a closing connection is dropped even if the
   * peer is still reading data.
   */
  private static final int LINGER_ROUNDS = 12;

  private static final QuicStreamPriority URGENT = new QuicStreamPriority(0, false);

  /** By default, streams take turns, so the peer would have to hold a part of every frame. */
  private static final QuicStreamPriority OLDEST_FIRST = new QuicStreamPriority(1, false);

  final QuicChannel channel;

  /** Whether both sides prove their identity with certificates. */
  final boolean proves;

  private final ChannelHandler first;
  private final Outgoing outgoing;
  private final SmallChunkDelay delay;
  private final AtomicBoolean drainDue = new AtomicBoolean();

  // The following fields are used only on the channel's thread.
  private @Nullable QuicStreamChannel control;
  private final Set<Channel> arriving = new HashSet<>();
  private boolean firstLeaving;
  private boolean greeted;
  private boolean paused;
  private boolean batchEndDue;
  private boolean draining;
  private boolean waiting;
  private long held;
  private boolean ended;
  private int writing;
  private long opened;

  /** The number of outgoing streams whose data QUIC has fully accepted. */
  private long left;

  private long delivered;
  private long expected = Long.MAX_VALUE;

  QuicConnection(
      QuicChannel channel,
      String remote,
      ConnectionLimits limits,
      Rejections rejections,
      Runnable proven,
      boolean proves,
      ChannelHandler first) {
    super(channel, remote, limits, rejections, proven);
    this.channel = channel;
    this.proves = proves;
    this.first = first;
    this.outgoing = new Outgoing(channel.alloc());
    this.delay = new SmallChunkDelay(channel);
  }

  // The following methods may be called on any thread.

  @Override
  public final void send(List<byte[]> frames) {
    int size = Frames.size(frames);
    if (size > 0 && !isClosing()) {
      long unread = queue(frames, size);
      if (unread > 0) {
        cutOff(unread);
      } else if (drainDue.compareAndSet(false, true)) {
        later(this::drain);
      }
    }
  }

  private long queue(List<byte[]> frames, int size) {
    try {
      return outgoing.send(frames, size, maxUnread());
    } catch (RuntimeException | Error e) {
      // The frames that were not queued are lost, so the connection must end.
      outgoing.discard();
      channel.close();
      throw e;
    }
  }

  @Override
  public final void pauseReading() {
    later(() -> pause(true));
  }

  @Override
  public final void resumeReading() {
    later(() -> pause(false));
  }

  @Override
  protected final void discard() {
    outgoing.discard();
  }

  // The following methods send data, and run only on the channel's thread.

  final ChannelHandler controlStream() {
    return NettyNetwork.initializer(
        (Channel stream) -> stream.pipeline().addLast(first, new ControlStream(this)));
  }

  final void control(QuicStreamChannel stream) {
    control = stream;
    stream.updatePriority(URGENT);
  }

  /** Starts delivering frames. Call this method when both sides have agreed to the connection. */
  final void receive(Function<Connection, Transport.Receiver> receivers) {
    open(
        proves ? Credentials.identity(Objects.requireNonNull(channel.sslEngine())) : null,
        receivers);
  }

  final void sendControl(Control message) {
    sendControl(message, () -> {});
  }

  private void sendControl(Control message, Runnable then) {
    if (control != null && channel.isActive()) {
      control
          .writeAndFlush(message.bytes(control.alloc()))
          .addListener(said -> {
            if (said.isSuccess()) {
              then.run();
            } else {
              channel.close();
            }
          });
    }
  }

  final void startHeartbeat(BooleanSupplier isNeeded) {
    Runnable beat =
        () -> {
          if (isNeeded.getAsBoolean() && control != null && control.isWritable()) {
            sendControl(new Control.Alive());
          }
        };
    long millis = QuicNetwork.IDLE.toMillis() / 6;
    Future<?> timer =
        channel.eventLoop().scheduleWithFixedDelay(beat, millis, millis, TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(closed -> timer.cancel(false));
  }

  private void drain() {
    drainDue.set(false);
    if (draining || !channel.isActive()) {
      return;
    }
    draining = true;
    try {
      writeAll();
    } catch (RuntimeException | Error e) {
      failed(e);
    } finally {
      draining = false;
    }
    if (isClosing() && !ended && writing == 0 && outgoing.isEmpty()) {
      ended = true;
      outgoing.discard();
      sendControl(new Control.End(opened));
    }
  }

  private void writeAll() {
    byte[] first = outgoing.first();
    if (first != null) {
      // The peer reads nothing else until it has the first frame. Other data must wait, because it
      // could use up the connection's flow-control limit and block the first frame.
      firstLeaving = true;
      sendControl(new Control.First(first), this::firstHasLeft);
      outgoing.left(Frames.size(first));
    }
    while (!firstLeaving
        && writing < MAX_WRITING
        && channel.peerAllowedStreams(QuicStreamType.UNIDIRECTIONAL) > 0) {
      if (outgoing.isLittle() && !isClosing() && delay.remaining() > 0) {
        drainAfter(delay.remaining());
        break;
      }
      ByteBuf chunk = outgoing.chunk();
      if (chunk == null) {
        break;
      }
      delay.leaves();
      write(chunk);
    }
  }

  private void firstHasLeft() {
    firstLeaving = false;
    if (!draining) {
      drain();
    }
  }

  private void drainAfter(long nanos) {
    if (!waiting) {
      waiting = true;
      channel
          .eventLoop()
          .schedule(
              () -> {
                waiting = false;
                drain();
              },
              nanos,
              TimeUnit.NANOSECONDS);
    }
  }

  private void write(ByteBuf chunk) {
    Future<QuicStreamChannel> stream = channel.createStream(QuicStreamType.UNIDIRECTIONAL, UNREAD);
    if (!stream.isSuccess()) {
      chunk.release();
      failed(stream.cause());
      return;
    }
    stream.getNow().updatePriority(OLDEST_FIRST);
    opened++;
    writing++;
    int size = chunk.readableBytes();
    stream
        .getNow()
        .write(new DefaultQuicStreamFrame(chunk, true))
        .addListener(written -> {
          writing--;
          left++;
          outgoing.left(size);
          if (!written.isSuccess()) {
            channel.close();
          } else if (!draining) {
            drain();
          }
        });
  }

  /** Handles the streams that this side has opened. The peer sends nothing on these streams. */
  private static final ChannelInboundHandlerAdapter UNREAD =
      new ChannelInboundHandlerAdapter() {
        @Override
        public boolean isSharable() {
          return true;
        }
      };

  @Override
  public final void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof QuicStreamLimitChangedEvent) {
      drain();
    }
    context.fireUserEventTriggered(event);
  }

  // The following methods receive data, and run only on the channel's thread.

  /**
   * Registers an incoming stream. It is read only after the connection's first frame has arrived.
   */
  final void arrives(Channel stream) {
    arriving.add(stream);
    stream.config().setAutoRead(mayRead());
  }

  final void holds(int more) {
    held += more;
    int max = Math.min(MAX_HELD, maxUnread());
    if (more > 0 && held > max) {
      throw new CorruptedFrameException(
          "its incomplete frames add up to more than " + max + " bytes");
    }
  }

  final void closed(Channel stream) {
    arriving.remove(stream);
  }

  final boolean isPaused() {
    return paused;
  }

  private boolean mayRead() {
    return (greeted && !paused) || isClosing();
  }

  private void pause(boolean now) {
    paused = now;
    boolean reads = mayRead();
    for (Channel stream : new ArrayList<>(arriving)) {
      stream.config().setAutoRead(reads);
    }
  }

  void handle(Control message) {
    switch (message) {
      case Control.First(byte[] frame) -> {
        if (greeted) {
          throw new CorruptedFrameException("it sent its first frame twice");
        }
        greeted = true;
        arrived(frame);
        pause(paused);
      }
      case Control.End(long streams) -> {
        expected = streams;
        closeIfComplete();
      }
      case Control.Alive() -> {}
      case Control.Open() -> throw new CorruptedFrameException("it opened the connection twice");
      case Control.Opened() -> throw new CorruptedFrameException("it opened the connection twice");
    }
  }

  final void arrived(byte[] frame) {
    if (!batchEndDue) {
      batchEndDue = true;
      later(() -> {
        batchEndDue = false;
        batchEnd();
      });
    }
    deliver(frame);
  }

  final void delivered(Channel stream) {
    later(stream::close); // Otherwise, Netty keeps the stream until the connection ends.
    delivered++;
    closeIfComplete();
  }

  // The following methods close the connection, and run only on the channel's thread.

  @Override
  protected final void closeGracefully() {
    arriving.forEach(stream -> stream.pipeline().get(FrameStream.class).release());
    pause(false);
    drain();
    linger(-1, LINGER_ROUNDS);
  }

  /** Waits for the peer to close the connection, but only while the peer keeps reading data. */
  private void linger(long leftBefore, int rounds) {
    if (left == leftBefore || rounds == 0) {
      channel.close();
    } else if (channel.isActive()) {
      long now = left;
      channel.eventLoop().schedule(() -> linger(now, rounds - 1), LINGER_SECONDS, TimeUnit.SECONDS);
    }
  }

  private void closeIfComplete() {
    if (delivered >= expected) {
      if (delivered > expected) {
        throw new CorruptedFrameException("it opened more streams than it announced");
      }
      stopDelivering();
      channel.close();
    }
  }

  @Override
  protected final void failed(Throwable cause) {
    super.failed(
        switch (cause) {
          case QuicException _ -> new CorruptedFrameException(cause);
          case SSLPeerUnverifiedException _ -> cause;
          case SSLException _ -> new SSLException(QuicTls.UNTRUSTED);
          default -> cause;
        });
  }
}
