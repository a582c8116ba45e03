package cutline.tcp;

import cutline.netty.Admission;
import cutline.netty.ConnectionLimits;
import cutline.netty.Rejections;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

final class Accepted {

  private static final long NOON = 0;

  final List<String> log = new ArrayList<>();
  final EmbeddedChannel channel = new EmbeddedChannel();

  /** The received frames in hexadecimal, followed by "closed" once the connection has closed. */
  final List<String> events = new ArrayList<>();

  int received;

  Accepted() {
    Admission admission =
        new Admission(
            this::accepted,
            new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE),
            ConnectionLimits.DEFAULT,
            new Rejections(log::add, () -> NOON));
    channel.pipeline().addLast(new AcceptHandshake(channel, "a peer", admission));
  }

  private Transport.Receiver accepted(Connection connection) {
    return new Transport.Receiver() {
      @Override
      public void received(byte[] frame) {
        received += frame.length;
        events.add(HexFormat.of().formatHex(frame));
      }

      @Override
      public void closed() {
        events.add("closed");
      }
    };
  }

  Accepted take(byte[] bytes, int atOnce) {
    for (int from = 0; from < bytes.length && channel.isOpen(); from += atOnce) {
      byte[] piece = Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + atOnce));
      channel.writeInbound(Unpooled.wrappedBuffer(piece));
    }
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      out.release();
    }
    return this;
  }
}
