module cutline.quic {
  requires transitive cutline.tcp;
  requires io.netty.codec;
  requires io.netty.codec.classes.quic;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport.classes.epoll;
  requires static org.jspecify;

  exports cutline.quic;
}
