package cutline.console.web;

import cutline.console.log.WatchedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.logging.Level;
import java.util.logging.Logger;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class TestConsole implements AutoCloseable {

  static {
    Logger.getLogger("").setLevel(Level.WARNING);
  }

  static final JsonMapper JSON = new JsonMapper();

  private final HttpClient client = HttpClient.newHttpClient();
  final AccessKeys keys;
  final ConsoleServer web;
  String key = "";

  TestConsole(WatchedLog log) {
    this(log, new AccessKeys());
  }

  TestConsole(WatchedLog log, AccessKeys keys) {
    this(log, keys, Duration.ofSeconds(2));
  }

  TestConsole(WatchedLog log, AccessKeys keys, Duration idle) {
    this.keys = keys;
    try {
      web =
          new ConsoleServer(
              InetAddress.getLoopbackAddress(), 0, "127.0.0.1", keys, log, null, idle);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static TestConsole launched(WatchedLog log) {
    TestConsole console = new TestConsole(log, new AccessKeys(), ConsoleServer.IDLE_TIMEOUT);
    console.open(console.launchLink());
    return console;
  }

  String launchLink() {
    return web.url() + "/launch?token=" + keys.launchToken(() -> {});
  }

  String guestLink() {
    return web.url() + "/?key=" + keys.guestToken();
  }

  HttpResponse<String> open(String link) {
    HttpResponse<String> opened = send(HttpRequest.newBuilder(URI.create(link)));
    String page = opened.headers().firstValue("Location").orElse(link);
    if (page.contains("key=")) {
      key = page.replaceAll(".*key=|&.*", "");
    }
    return opened;
  }

  HttpResponse<String> get(String path, String... headers) {
    return send(request(path, headers));
  }

  JsonNode json(String path) {
    HttpResponse<String> answer = get(path);
    if (answer.statusCode() >= 300) {
      throw new AssertionError(answer.statusCode() + " " + answer.body());
    }
    return JSON.readTree(answer.body());
  }

  HttpResponse<String> post(String path, String body, String... headers) {
    return send(request(path, headers).POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  HttpRequest.Builder request(String path, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + web.port() + path))
            .timeout(Duration.ofSeconds(20));
    if (!key.isEmpty()) {
      request.header("Authorization", "Bearer " + key);
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    return request;
  }

  HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) {
    try {
      return client.send(request.build(), body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  String raw(String request) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), web.port())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
      socket.getOutputStream().flush();
      String answer =
          new String(socket.getInputStream().readNBytes(300), StandardCharsets.ISO_8859_1);
      return answer.lines().findFirst().orElse("");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    web.close();
    client.close();
  }
}
