/** Connections over TCP, and the code that they share with QUIC. Internal to Cutline. */
@SuppressWarnings("module") // The modules named in the exports are compiled later.
module cutline.tcp {
  requires transitive cutline.runtime;
  requires transitive io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.common;
  requires transitive io.netty.handler;
  requires transitive io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires java.naming;
  requires jdk.net;
  requires static org.bouncycastle.pkix;
  requires static org.bouncycastle.provider;
  requires static org.jspecify;

  exports cutline.netty to
      cutline.api,
      cutline.cli,
      cutline.operations,
      cutline.quic;
  exports cutline.tcp to
      cutline.api,
      cutline.operations;
}
