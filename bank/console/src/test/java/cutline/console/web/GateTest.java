package cutline.console.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.console.log.WatchedLog;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GateTest {

  private final TestConsole console = new TestConsole(TestLogs.live("A", "B"));

  @AfterEach
  void close() {
    console.close();
  }

  private String raw(String start, String... headers) {
    return console.raw(request("", start, headers));
  }

  private String request(String body, String start, String... headers) {
    String host = "Host: 127.0.0.1:" + console.web.port();
    return start
        + "\r\n"
        + String.join("\r\n", headers).replace("HOST", host)
        + "\r\nConnection: close\r\nAuthorization: Bearer "
        + console.key
        + "\r\n\r\n"
        + body;
  }

  private void launch() {
    console.open(console.launchLink());
  }

  @Test
  void withoutAKeyOnlyThePageItselfIsServed() {
    assertThat(console.get("/").statusCode()).isEqualTo(200);
    assertThat(console.get("/api.js").body()).contains("Open the “Page:” link");
    assertThat(console.get("/api/state").statusCode()).isEqualTo(401);
    assertThat(console.get("/api/state?key=x").statusCode()).isEqualTo(401);
  }

  @Test
  void theLaunchLinkWorksOnce() {
    String link = console.launchLink();
    HttpResponse<String> opened = console.open(link);
    assertThat(opened.statusCode()).isEqualTo(303);
    assertThat(opened.headers().firstValue("Location")).contains("/?key=" + console.key);
    assertThat(console.get("/api/state").statusCode()).isEqualTo(200);
    HttpResponse<String> again = console.send(HttpRequest.newBuilder(URI.create(link)));
    assertThat(again.statusCode()).isEqualTo(303);
    assertThat(again.headers().firstValue("Location")).contains("/");
  }

  @Test
  void theLaunchLinkKeepsOtherQueryParameters() {
    HttpResponse<String> opened =
        console.open(console.launchLink() + "&scenario=fifo&seed=7&x=%3Cscript%3E");
    assertThat(opened.headers().firstValue("Location"))
        .contains("/?key=%s&scenario=fifo&seed=7&x=%%3Cscript%%3E".formatted(console.key));
  }

  @Test
  void guestsMayLookButNotGiveCommands() {
    console.open(console.guestLink());
    assertThat(console.get("/api/state").statusCode()).isEqualTo(200);
    HttpResponse<String> command = console.post("/api/commands", "{\"command\":\"snapshot\"}");
    assertThat(command.statusCode()).isEqualTo(403);
    console.key = "x";
    assertThat(console.get("/api/state").statusCode()).isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Host: evil.example",
        "Host: localhost.evil.example",
        "Host: localhost:9000\r\nOrigin: http://localhost:9001",
        "HOST\r\nOrigin: http://127.0.0.1:1",
        "Host: evil.example:80\r\nX: 1",
        "HOST\r\nOrigin: http://evil.example",
        "HOST\r\nOrigin: null",
        "HOST\r\nOrigin: https://127.0.0.1:1",
      })
  void foreignHostsAndOriginsAreRefused(String headers) {
    launch();
    assertThat(raw("GET /api/state HTTP/1.1", headers)).contains("403");
    assertThat(raw("GET /launch?token=x HTTP/1.1", headers)).contains("403");
    assertThat(raw("GET / HTTP/1.1", headers)).contains("403");
  }

  @Test
  void theServersOwnNamesAreAccepted() {
    launch();
    int port = console.web.port();
    assertThat(raw("GET /api/state HTTP/1.1", "Host: localhost:" + port)).contains("200");
    assertThat(
            raw("GET /api/state HTTP/1.1", "Host: localhost:9000\r\nOrigin: http://localhost:9000"))
        .contains("200");
  }

  @Test
  void requestsMustHaveExactlyOneHost() {
    launch();
    assertThat(raw("GET /api/state HTTP/1.1", "HOST\r\nHost: evil.example"))
        .containsPattern("40[03]");
    assertThat(raw("GET /api/state HTTP/1.0", "X: 1")).contains("403");
    assertThat(raw("GET /api/state HTTP/1.1", "X: 1")).contains("400");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/a/../index.html",
        "/a/..%2findex.html",
        "/a/%2e%2e/index.html",
        "//index.html",
        "/api;x=1/state",
        "/..\\x",
        "/nothing.js",
        "/api/nothing",
        "/META-INF/MANIFEST.MF",
        "/index.html%00",
        "/../etc/passwd",
        "/%2e%2e/etc/passwd",
        "/a/../../etc/passwd",
        "/..%2fx"
      })
  void unusualPathsAreNotFound(String path) {
    launch();
    assertThat(raw("GET " + path + " HTTP/1.1", "HOST")).containsPattern("40[04]");
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE, /api/state, 405",
    "POST, /api/state, 405",
    "GET, /api/commands, 405",
    "PUT, /api/commands, 405",
    "POST, /launch?token=x, 405",
  })
  void otherMethodsAreRefused(String method, String path, int status) {
    launch();
    HttpRequest.Builder request =
        console.request(path).method(method, HttpRequest.BodyPublishers.ofString("{}"));
    assertThat(console.send(request).statusCode()).isEqualTo(status);
  }

  /**
   * When another site submits a form to the console, the browser sends cookies, but not the
   * console's key.
   */
  @Test
  void aFormOnAnotherSiteCannotGiveCommands() {
    launch();
    console.key = "";
    HttpRequest.Builder form =
        console
            .request("/api/commands")
            .header("Content-Type", "text/plain")
            .POST(HttpRequest.BodyPublishers.ofString("{\"command\":\"kill\",\"process\":\"A\"}"));
    assertThat(console.send(form).statusCode()).isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{",
        "[]",
        "{\"command\":1}",
        "{\"command\":\"kill\"}",
        "{\"command\":\"kill\",\"process\":\"X\"}",
        "{\"command\":\"explode\"}",
        "{\"command\":\"restore\"}",
        "{\"command\":\"restore\",\"snapshot\":\"X.1.1\"}",
        "{\"command\":\"snapshot\",\"process\":\"A\",\"extra\":1}",
        "{\"command\":\"snapshot\",\"command\":\"kill\"}",
      })
  void malformedCommandsAreRefused(String body) {
    launch();
    HttpResponse<String> answer = console.post("/api/commands", body);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
    assertThat(answer.body()).startsWith("{\"error\":\"");
  }

  @Test
  void commandsThatTheLogDoesNotAcceptAreRefused() {
    launch();
    assertThat(console.post("/api/commands", "{\"command\":\"snapshot\"}").statusCode())
        .isEqualTo(409);
  }

  @Test
  void largeBodiesAreRefused() {
    launch();
    assertThat(raw("POST /api/commands HTTP/1.1", "HOST", "Content-Length: 65537")).contains("413");
    String chunk = "%x\r\n%s".formatted(65_537, " ".repeat(65_537));
    String chunked =
        request(chunk, "POST /api/commands HTTP/1.1", "HOST", "Transfer-Encoding: chunked");
    assertThat(console.raw(chunked)).contains("413");
  }

  @Test
  void theBodyIsReadBeforeTheRequestIsRefused() throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), console.web.port())) {
      OutputStream said = socket.getOutputStream();
      said.write(
          request("", "POST /api/commands HTTP/1.1", "HOST", "Content-Length: 2")
              .getBytes(StandardCharsets.US_ASCII));
      socket.setSoTimeout(1_000);
      assertThatThrownBy(() -> socket.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
      said.write("{}".getBytes(StandardCharsets.US_ASCII));
      socket.setSoTimeout(20_000);
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
          .startsWith("HTTP/1.1 401");
    }
  }

  @Test
  void largeHeadersAreRefused() {
    launch();
    assertThat(raw("GET /api/state HTTP/1.1", "HOST", "X-Large: " + "x".repeat(10_000)))
        .contains("431");
  }

  @Test
  void everyResponseHasSecurityHeaders() {
    for (String path : new String[] {"/", "/api/state", "/nothing"}) {
      HttpResponse<String> answer = console.get(path);
      assertThat(answer.headers().firstValue("Content-Security-Policy").orElse(""))
          .startsWith("default-src 'self'; frame-ancestors 'none'");
      assertThat(answer.headers().firstValue("X-Content-Type-Options")).contains("nosniff");
      assertThat(answer.headers().firstValue("Server")).isEmpty();
    }
  }

  @Test
  void theOldestKeysAndUnusedTokensExpire() {
    launch();
    String first = console.launchLink();
    for (int more = 0; more < 20; more++) {
      console.launchLink();
    }
    assertThat(console.open(first).headers().firstValue("Location")).contains("/");
    launch();
    String key = console.key;
    for (int more = 0; more < 64; more++) {
      launch();
    }
    console.key = key;
    assertThat(console.get("/api/state").statusCode()).isEqualTo(401);
  }

  @Test
  @Tag("long")
  void idleConnectionsMakeRoomForNewOnes() throws IOException {
    List<Socket> silent = new ArrayList<>();
    Duration forever = Duration.ofMinutes(10);
    WatchedLog log = TestLogs.live("A");
    try (TestConsole crowded = new TestConsole(log, new AccessKeys(), forever)) {
      for (int i = 0; i < ConsoleServer.MAX_CONNECTIONS + 10; i++) {
        silent.add(new Socket(InetAddress.getLoopbackAddress(), crowded.web.port()));
      }
      assertThat(crowded.get("/").statusCode()).isEqualTo(200);
    } finally {
      for (Socket each : silent) {
        each.close();
      }
    }
  }

  @Test
  @Tag("long")
  void incompleteRequestsTimeOut() {
    assertThat(console.raw("GET / HTT")).isIn("", "HTTP/1.1 408 Request Timeout");
  }
}
