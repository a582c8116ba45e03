package cutline.backup.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.ConnectOptions;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The advice for each version of Kafka Connect. */
class ConnectTest {

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          2.8.2,     with "curl -fsS -X DELETE \\S+/sales" .never use that name again.*
          3.5.2,     with "curl -fsS -X DELETE \\S+/sales" .never use that name again.*
          3.6.0,     and its offsets .*/sales/offsets .*
          7.4.0-ccs, as .*debezium.md describes
          '',        as .*debezium.md describes
          """)
  void advisesOnlyRequestsThatTheVersionHas(String version, String expected) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      server.setSoTimeout(60_000);
      String url = "http://127.0.0.1:" + server.getLocalPort();
      Connect connect = new Connect(new ConnectOptions(url, false, Map.of(), Map.of(), Map.of()));
      var advice = new FutureTask<>(() -> connect.howToDelete(new Connector("sales", Map.of())));
      Thread.ofPlatform().daemon().start(advice);
      try (Socket client = server.accept()) {
        String answer = "HTTP/1.1 200 OK\r\n\r\n{\"version\": \"%s\"}".formatted(version);
        assertThat(client.getInputStream().readNBytes(6)).asString(UTF_8).isEqualTo("GET / ");
        client.getOutputStream().write(answer.getBytes(UTF_8));
        client.shutdownOutput();
        assertThat(advice.get()).matches(expected);
      }
    }
  }
}
