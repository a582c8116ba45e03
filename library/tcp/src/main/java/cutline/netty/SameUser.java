package cutline.netty;

import cutline.runtime.files.UserKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * Makes both sides of a local connection prove that they have the same {@link UserKey}. Each side
 * signs the random bytes of both sides, which prevents replays, and both addresses, which prevents
 * a man-in-the-middle attack.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class SameUser extends ChannelDuplexHandler {

  /** The dialing side's first byte. TLS and Cutline's own protocol start with other bytes. */
  private static final byte BEGIN = 'K';

  private static final int NONCE_BYTES = 16;
  private static final SecureRandom SECURE_RANDOM = new SecureRandom();

  private final UserKey key;
  private final boolean dials;
  private final InetSocketAddress server;
  private final Supplier<SocketAddress> dialer;

  /** The random bytes of the dialing side, followed by the random bytes of the accepting side. */
  private final ByteBuffer nonces = ByteBuffer.allocate(2 * NONCE_BYTES);

  private final ByteBuf received = Unpooled.buffer();
  private @Nullable PendingWriteQueue waiting;

  private SameUser(
      UserKey key, boolean dials, InetSocketAddress server, Supplier<SocketAddress> dialer) {
    this.key = key;
    this.dials = dials;
    this.server = server;
    this.dialer = dialer;
  }

  /**
   * Returns a connection's first handler. The handler does nothing if there is no key, or if {@code
   * server} is not a loopback address, because other machines don't have the key.
   */
  public static ChannelHandler on(
      @Nullable UserKey key,
      boolean dials,
      InetSocketAddress server,
      Supplier<SocketAddress> dialer) {
    return key != null && server.getAddress().isLoopbackAddress()
        ? new SameUser(key, dials, server, dialer)
        : new ChannelDuplexHandler();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    waiting = new PendingWriteQueue(context);
    if (context.channel().isActive()) {
      begin(context);
    }
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    begin(context);
    context.fireChannelActive();
  }

  private void begin(ChannelHandlerContext context) {
    if (dials && nonces.position() == 0) {
      context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {BEGIN}, drawNonce()));
    }
  }

  private byte[] drawNonce() {
    byte[] random = new byte[NONCE_BYTES];
    SECURE_RANDOM.nextBytes(random);
    nonces.put(random);
    return random;
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (waiting != null) {
      waiting.add(message, promise);
    }
  }

  /** Waiting messages are flushed later, when both sides have proved that they have the key. */
  @Override
  public void flush(ChannelHandlerContext context) {}

  @Override
  public void channelRead(ChannelHandlerContext context, Object message)
      throws SSLPeerUnverifiedException {
    ByteBuf in = (ByteBuf) message;
    try {
      received.writeBytes(in, Math.min(in.readableBytes(), expected() - received.readableBytes()));
      if (!dials
          && received.readableBytes() > 0
          && nonces.position() == 0
          && received.getByte(0) != BEGIN) {
        throw new SSLPeerUnverifiedException("it did not prove that it has this user's key");
      }
      if (received.readableBytes() == expected() && process(context)) {
        context.pipeline().remove(this);
        context.fireChannelRead(in.retain());
      }
    } finally {
      in.release();
    }
  }

  private int expected() {
    if (dials) {
      return NONCE_BYTES + UserKey.SIGNATURE;
    }
    return nonces.position() == 0 ? 1 + NONCE_BYTES : UserKey.SIGNATURE;
  }

  /** Returns whether both sides have proved that they have the key. */
  private boolean process(ChannelHandlerContext context) throws SSLPeerUnverifiedException {
    boolean isFirst = !dials && nonces.position() == 0;
    if (isFirst) {
      received.skipBytes(1);
    }
    if (nonces.hasRemaining()) {
      byte[] theirs = new byte[NONCE_BYTES];
      received.readBytes(theirs);
      nonces.put(theirs);
    }
    if (isFirst) {
      context.writeAndFlush(Unpooled.wrappedBuffer(drawNonce(), signature(false)));
      received.clear();
      return false;
    }
    byte[] shown = new byte[UserKey.SIGNATURE];
    received.readBytes(shown);
    if (!MessageDigest.isEqual(shown, signature(!dials))) {
      throw new SSLPeerUnverifiedException(
          "it belongs to another user, or runs on another machine, which requires --tls");
    }
    if (dials) {
      context.write(Unpooled.wrappedBuffer(signature(true)));
    }
    return true;
  }

  private byte[] signature(boolean ofDialer) throws SSLPeerUnverifiedException {
    ByteBuf text = Unpooled.buffer().writeByte(ofDialer ? 'D' : 'L').writeBytes(nonces.array());
    for (InetSocketAddress end : List.of(server, (InetSocketAddress) dialer.get())) {
      text.writeBytes(end.getAddress().getAddress()).writeShort(end.getPort());
    }
    try {
      return key.sign(ByteBufUtil.getBytes(text));
    } catch (IOException e) {
      throw new SSLPeerUnverifiedException(e.getMessage());
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    received.release();
    if (waiting != null) {
      waiting.removeAndWriteAll();
      context.flush();
    }
  }
}
