/** Connections over UDP, using QUIC. Internal to Cutline. */
@SuppressWarnings("module") // The modules named in the exports are compiled later.
module cutline.quic {
  requires transitive cutline.tcp;
  requires io.netty.codec;
  requires io.netty.codec.classes.quic;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport.classes.epoll;
  requires org.bouncycastle.pkix;
  requires static org.jspecify;

  exports cutline.quic to
      cutline.operations;
}
