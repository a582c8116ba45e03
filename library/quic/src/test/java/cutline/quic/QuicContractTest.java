package cutline.quic;

import cutline.netty.ConnectionLimits;
import cutline.netty.Sockets;
import cutline.runtime.contract.NetworkContract;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

class QuicContractTest {

  abstract static class OverQuic extends NetworkContract {

    OverQuic(int threads, Sockets sockets) {
      super(new QuicNetwork(threads, ConnectionLimits.DEFAULT, sockets, null));
    }

    @Override
    protected InetSocketAddress free() throws IOException {
      try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
        return (InetSocketAddress) free.getLocalSocketAddress();
      }
    }
  }

  @Nested
  class Default extends OverQuic {
    Default() {
      super(1, Sockets.best());
    }
  }

  @Nested
  @Tag("long")
  class Jdk extends OverQuic {
    Jdk() {
      super(1, Sockets.NIO);
    }
  }

  @Nested
  @Tag("long")
  class SeveralThreads extends OverQuic {
    SeveralThreads() {
      super(3, Sockets.best());
    }
  }

  abstract static class OverBadWire extends OverQuic {

    private final List<BadWire> wires = new ArrayList<>();
    private final double lost;
    private final double duplicated;
    private final Duration jitter;

    OverBadWire(double lost, double duplicated, Duration jitter) {
      super(1, Sockets.best());
      this.lost = lost;
      this.duplicated = duplicated;
      this.jitter = jitter;
    }

    @Override
    protected InetSocketAddress through(InetSocketAddress address) throws IOException {
      BadWire wire = BadWire.to(address, 7).disturb(lost, duplicated, jitter);
      wires.add(wire);
      return wire.address();
    }

    @Override
    @AfterEach
    protected void end() throws IOException {
      super.end();
      wires.forEach(BadWire::close);
    }
  }

  @Nested
  @Tag("long")
  class Bad extends OverBadWire {
    Bad() {
      super(0.5, 5, Duration.ofMillis(1));
    }
  }

  @Nested
  @Tag("endurance")
  class Lossy extends OverBadWire {
    Lossy() {
      super(2, 0, Duration.ZERO);
    }
  }

  @Nested
  @Tag("endurance")
  class Duplicated extends OverBadWire {
    Duplicated() {
      super(0, 30, Duration.ZERO);
    }
  }

  @Nested
  @Tag("endurance")
  class Reordered extends OverBadWire {
    Reordered() {
      super(0, 0, Duration.ofMillis(2));
    }
  }
}
