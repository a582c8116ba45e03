package cutline.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DatagramPacket;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Drops forged datagrams before they reach a server's QUIC codec. The codec alone would accept any
 * datagram that names an existing connection, and use the datagram's source as the peer's new
 * address.
 *
 * <p>The filter accepts datagrams from verified addresses, and datagrams that may start a new
 * connection (RFC 9000, section 14.1). An unverified address is never sent more bytes than its last
 * datagram contained.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class DatagramFilter extends ChannelDuplexHandler {

  private static final int MIN_INITIAL = 1200;
  private static final int LONG_HEADER = 0x80;
  private static final int TYPE = 0x30;
  private static final int VERSION_AT = 1;
  private static final int VERSION_1 = 1;
  private static final int ID_AT = VERSION_AT + Integer.BYTES + 1;

  private final Map<InetSocketAddress, Integer> peers = new HashMap<>();

  /** For each open connection, the connection id in its first datagram. */
  private final Set<String> openIds = new HashSet<>();

  private @Nullable InetSocketAddress sender;
  private String id = "";
  private int answerable;

  /** Accepts datagrams from the current datagram's sender until {@code connection} closes. */
  void admit(Channel connection) {
    InetSocketAddress address = sender;
    if (address == null) {
      return;
    }
    String admitted = id;
    peers.merge(address, 1, Integer::sum);
    openIds.add(admitted);
    connection
        .closeFuture()
        .addListener(_ -> {
          peers.computeIfPresent(address, (key, count) -> count == 1 ? null : count - 1);
          openIds.remove(admitted);
        });
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    DatagramPacket packet = (DatagramPacket) message;
    sender = packet.sender();
    answerable = packet.content().readableBytes();
    if (mayEnter(packet.content(), peers.containsKey(sender))) {
      context.fireChannelRead(packet);
    } else {
      packet.release();
    }
    sender = null;
  }

  private boolean mayEnter(ByteBuf in, boolean isPeer) {
    int at = in.readerIndex();
    if (!in.isReadable()) {
      return false;
    }
    if ((in.getByte(at) & LONG_HEADER) == 0) {
      return isPeer;
    }
    if (in.readableBytes() < ID_AT || in.getInt(at + VERSION_AT) != VERSION_1) {
      return false;
    }
    if ((in.getByte(at) & TYPE) != 0) {
      return isPeer;
    }
    int idLength = in.getUnsignedByte(at + ID_AT - 1);
    if (in.readableBytes() < Math.max(MIN_INITIAL, ID_AT + idLength)) {
      return false;
    }
    id = ByteBufUtil.hexDump(in, at + ID_AT, idLength);
    return isPeer || !openIds.contains(id);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    if (message instanceof DatagramPacket packet && !peers.containsKey(packet.recipient())) {
      int size = packet.content().readableBytes();
      if (!packet.recipient().equals(sender) || size > answerable) {
        ReferenceCountUtil.release(packet);
        promise.setSuccess();
        return;
      }
      answerable -= size;
    }
    context.write(message, promise);
  }
}
