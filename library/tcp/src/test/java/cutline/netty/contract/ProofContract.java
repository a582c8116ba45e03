package cutline.netty.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.netty.CertificateAuthority;
import cutline.netty.ConnectionLimits;
import cutline.netty.Credentials;
import cutline.netty.NettyNetwork;
import cutline.netty.NettyServer;
import cutline.netty.Rejection;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import cutline.runtime.network.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests that every network with credentials must pass. */
public abstract class ProofContract {

  /** The timeouts are long, so that the tests also pass on busy machines. */
  protected static final ConnectionLimits LIMITS =
      new ConnectionLimits(End.TIMEOUT, End.TIMEOUT, 256, 1024, 1024 * 1024);

  @TempDir static Path directory;

  private final List<NettyNetwork> networks = new ArrayList<>();
  private final BlockingQueue<End> accepted = new LinkedBlockingQueue<>();

  protected abstract NettyNetwork network(@Nullable Credentials credentials);

  @BeforeAll
  static void issue() throws Exception {
    CertificateAuthority authority = new CertificateAuthority(directory);
    authority.issue(directory.resolve("A"), List.of("A"), Set.of(), 30);
    authority.issue(directory.resolve("B"), List.of("B", "B, too"), Set.of(), 30);
    authority.issue(
        directory.resolve("controller"), List.of("controller"), Set.of("administer"), 30);
    authority.issue(directory.resolve("old"), List.of("A"), Set.of(), 0);
    new CertificateAuthority(directory.resolve("other"))
        .issue(directory.resolve("stranger"), List.of("A"), Set.of(), 30);
    // The stranger trusts this bank's authority, but its own certificate was issued by a different
    // authority.
    Files.copy(
        directory.resolve("A").resolve(Credentials.AUTHORITY),
        directory.resolve("stranger").resolve(Credentials.AUTHORITY),
        StandardCopyOption.REPLACE_EXISTING);
  }

  @AfterEach
  void end() {
    networks.forEach(NettyNetwork::close);
  }

  protected final NettyNetwork of(@Nullable String name) {
    NettyNetwork made = network(name == null ? null : new Credentials(directory.resolve(name)));
    networks.add(made);
    return made;
  }

  protected final NettyServer listen(@Nullable String name) throws IOException {
    return of(name)
        .listen(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            connection -> {
              End end = new End(connection);
              accepted.add(end);
              return end;
            });
  }

  protected static Dial dial(NettyNetwork by, String wanted, NettyServer server) {
    Dial dial = new Dial();
    by.transport(Map.of(wanted, server.address())).dial(wanted, dial);
    return dial;
  }

  protected final End accepted() throws InterruptedException {
    End end = accepted.poll(End.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    assertThat(end).isNotNull();
    return end;
  }

  @Test
  void bothEndsKnowEachOthersIdentity() throws Exception {
    End end = dial(of("controller"), "B, too", listen("B")).end();
    assertThat(end.connection().identity())
        .isEqualTo(new Identity(Set.of("B", "B, too"), Set.of()));
    end.send("hello");
    End other = accepted();
    assertThat(other.takeText()).isEqualTo("hello");
    assertThat(other.connection().identity())
        .isEqualTo(new Identity(Set.of("controller"), Set.of("administer")));
  }

  @Test
  void noProcessCanAnswerForAnother() throws Exception {
    assertThat(dial(of("A"), "C", listen("B")).failure()).contains("has a certificate for B");
    assertThat(dial(of("A"), "C", listen("controller")).failure())
        .contains("has a certificate for controller");
  }

  @Test
  void aCertificateFromAnotherAuthorityProvesNothing() throws Exception {
    assertRejected("stranger", "B");
    assertThat(dial(of("B"), "A", listen("stranger")).failure()).contains("127.0.0.1:");
  }

  @Test
  void anExpiredCertificateProvesNothing() throws Exception {
    assertRejected("old", "B");
    assertThat(dial(of("B"), "A", listen("old")).failure()).contains("127.0.0.1:", "clock");
  }

  @Test
  void aPeerWithoutACertificateIsRejected() throws Exception {
    assertThat(assertRejected(null, "B")).endsWith("it may require a certificate (--tls)");
    assertThat(dial(of("B"), "A", listen(null)).failure()).contains("127.0.0.1:");
  }

  private String assertRejected(@Nullable String dialer, String by) throws Exception {
    NettyServer server = listen(by);
    Dial dial = dial(of(dialer), by, server);
    await()
        .atMost(End.TIMEOUT)
        .untilAsserted(() -> assertThat(server.rejected(Rejection.UNPROVEN)).isEqualTo(1));
    assertThat(dial.failure()).contains("127.0.0.1:");
    assertThat(accepted).isEmpty();
    return dial.failure();
  }

  @Test
  void renewedFilesAreUsedWithoutClosingConnections() throws Exception {
    Path renewed = directory.resolve("renewed");
    CertificateAuthority authority = new CertificateAuthority(directory);
    authority.issue(renewed, List.of("A"), Set.of(), 30);
    NettyNetwork network = of("renewed");
    NettyServer server = listen("B");
    End first = dial(network, "B", server).end();
    first.send("one");
    End firstAccepted = accepted();

    authority.issue(renewed, List.of("A"), Set.of("operate"), 30);
    dial(network, "B", server).end().send("two");
    assertThat(accepted().connection().identity())
        .isEqualTo(new Identity(Set.of("A"), Set.of("operate")));

    Files.writeString(renewed.resolve(Credentials.KEY), "half a fi");
    dial(network, "B", server).end().send("three");
    assertThat(accepted().takeText()).isEqualTo("three");
    first.send("four");
    assertThat(firstAccepted.takeText()).isEqualTo("one");
    assertThat(firstAccepted.takeText()).isEqualTo("four");
  }
}
