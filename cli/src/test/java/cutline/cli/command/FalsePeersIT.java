package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.netty.CertificateAuthority;
import cutline.netty.Credentials;
import cutline.operations.TransportProtocol;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Network;
import cutline.runtime.network.Transport;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("endurance")
class FalsePeersIT {

  private static final int COUNT = Integer.getInteger("cutline.false.peers", 300);
  private static final int ABANDONED_HANDSHAKES = 100_000;
  private static final int AT_ONCE = 30;

  private static final int SNAPSHOTS_BEFORE = 3;

  /** The first bytes of a TLS 1.3 handshake. After sending them, the client disconnects. */
  private static final byte[] CUT_OFF = {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc, 3, 3};

  /** The header of a QUIC Initial packet (RFC 9000, section 17.2.2), without its content. */
  private static final byte[] CUT_OFF_QUIC =
      HexFormat.of().parseHex("c0000000010801020304050607080000449e");

  @TempDir private Path directory;

  private final Semaphore places = new Semaphore(AT_ONCE);
  private final AtomicInteger answered = new AtomicInteger();

  /** Claims to be A without a valid certificate for A, and counts the answers. */
  private final class FalseA implements Transport.Dialer, Transport.Receiver {

    @Override
    public Transport.Receiver connected(Connection connection) {
      Hello hello = Hello.newBuilder().setFrom("A").setTo("B").setIncarnation(99).build();
      connection.send(List.of(Frame.newBuilder().setHello(hello).build().toByteArray()));
      return this;
    }

    @Override
    public void received(byte[] frame) {
      answered.incrementAndGet();
    }

    @Override
    public void closed() {
      places.release();
    }

    @Override
    public void failed(DialFailure failure) {
      places.release();
    }
  }

  @ParameterizedTest
  @EnumSource
  void falsePeersDoNotDisturbTheBank(TransportProtocol protocol) throws Exception {
    Path certificates = directory.resolve("certificates");
    CertificateAuthority authority = new CertificateAuthority(certificates);
    for (String name : List.of("A", "B", "C")) {
      authority.issue(certificates.resolve(name), List.of(name), Set.of(), 30);
    }
    Path controller = certificates.resolve("controller");
    authority.issue(controller, List.of("controller"), Set.of("administer"), 30);
    Path expired = certificates.resolve("expired");
    authority.issue(expired, List.of("A"), Set.of(), 0);
    Path stranger = directory.resolve("stranger");
    new CertificateAuthority(stranger).issue(stranger, List.of("A"), Set.of(), 30);
    Files.copy(
        controller.resolve(Credentials.AUTHORITY),
        stranger.resolve(Credentials.AUTHORITY),
        StandardCopyOption.REPLACE_EXISTING);

    List<Program> programs = new ArrayList<>();
    List<Network> networks = new ArrayList<>();
    try {
      List<String> branches = new ArrayList<>();
      for (String name : List.of("A", "B", "C")) {
        Program branch =
            start(protocol, name, "branch", name, "0", "--quiet", "--bind", "127.0.0.1");
        programs.add(branch);
        branches.add("%s 127.0.0.1 %d".formatted(name, branch.port()));
      }
      Files.write(directory.resolve("branches.txt"), branches);
      Program bank =
          start(
              protocol,
              "controller",
              "controller",
              "3000",
              "branches.txt",
              "--json",
              "--interval",
              "10ms",
              "--every",
              "20ms",
              "--delay",
              "50ms");
      programs.add(bank);
      await().atMost(SocketBank.TIMEOUT).until(() -> bank.out().size() >= SNAPSHOTS_BEFORE);
      long start = System.nanoTime();
      int linesBefore = programs.get(1).err().size();

      InetSocketAddress b =
          new InetSocketAddress(InetAddress.getLoopbackAddress(), programs.get(1).port());
      for (Path falsePeer : List.of(stranger, expired, certificates.resolve("C"), controller)) {
        networks.add(protocol.open(falsePeer));
      }
      networks.add(protocol.open());
      for (int i = 0; i < COUNT; i++) {
        awaitPlaces(1);
        int kind = i % (networks.size() + 1);
        if (kind < networks.size()) {
          networks.get(kind).transport(Map.of("B", b)).dial("B", new FalseA());
        } else {
          cutOff(protocol, b);
        }
      }
      awaitPlaces(AT_ONCE);
      if (protocol == TransportProtocol.TCP) {
        abandonHandshakes(b);
      }

      int before = bank.out().size();
      await().atMost(SocketBank.TIMEOUT).until(() -> bank.out().size() > before + 3);
      assertThat(answered).hasValue(0);
      bank.signal("INT").exitCode();
      assertThat(bank.out())
          .allMatch(line -> line.contains("\"status\":\"COMPLETE\""))
          .allMatch(line -> line.contains("\"consistent\":true"))
          .anyMatch(line -> !line.contains("\"inFlightTotal\":0,"));
      long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds() + 2;
      // The branch and its libraries may each log ten warnings per second.
      assertThat(programs.get(1).err().stream().skip(linesBefore))
          .filteredOn(line -> !line.contains("asked to take a snapshot"))
          .hasSizeLessThanOrEqualTo(Math.toIntExact(20 * seconds));

      Program next =
          start(protocol, "controller", "controller", "3000", "branches.txt", "--count", "1");
      programs.add(next);
      assertThat(next.exitCode()).as("%s", next.err()).isZero();
    } finally {
      networks.forEach(Network::close);
      programs.forEach(Program::close);
    }
  }

  /** Sends a valid hello of 30 kB on each connection, and leaves without reading the answer. */
  private static void abandonHandshakes(InetSocketAddress server) throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters padded = engine.getSSLParameters();
    padded.setApplicationProtocols(
        Collections.nCopies(120, "p".repeat(250)).toArray(String[]::new));
    engine.setSSLParameters(padded);
    ByteBuffer hello = ByteBuffer.allocate(64 * 1024);
    do {
      engine.wrap(ByteBuffer.allocate(0), hello);
    } while (engine.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP);
    byte[] bytes = new byte[hello.flip().remaining()];
    hello.get(bytes);
    assertThat(bytes.length).isGreaterThan(30_000);
    int sent = 0;
    while (sent < ABANDONED_HANDSHAKES) {
      try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
        socket.getOutputStream().write(bytes);
        sent++;
      } catch (ConnectException e) {
        throw new AssertionError("the branch is gone after " + sent + " handshakes", e);
      } catch (SocketException e) {
        // The branch is crowded, or this machine has no free port at the moment. Try again.
      }
    }
  }

  private void awaitPlaces(int count) throws InterruptedException {
    assertThat(places.tryAcquire(count, SocketBank.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .as("false peers are disconnected")
        .isTrue();
  }

  private Program start(TransportProtocol protocol, String name, String... arguments)
      throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--transport", protocol.word(), "--tls", "certificates/" + name));
    return Program.start(
        directory,
        Map.of("CUTLINE_JAVA_OPTS", "-Xmx128m"),
        Program.command(all.toArray(String[]::new)));
  }

  private void cutOff(TransportProtocol protocol, InetSocketAddress server) throws Exception {
    if (protocol == TransportProtocol.TCP) {
      try (Socket socket = new Socket(server.getAddress(), server.getPort())) {
        socket.getOutputStream().write(CUT_OFF);
      }
    } else {
      // Servers ignore first packets of less than 1,200 bytes.
      byte[] packet = Arrays.copyOf(CUT_OFF_QUIC, 1_200);
      try (DatagramSocket socket = new DatagramSocket()) {
        socket.send(new DatagramPacket(packet, packet.length, server));
      }
    }
    places.release();
  }
}
