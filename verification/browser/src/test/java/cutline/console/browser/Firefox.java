package cutline.console.browser;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.testing.Prerequisite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Drives one tab of Debian's Firefox over WebDriver BiDi, because Playwright needs its own build.
 */
final class Firefox implements AutoCloseable, WebSocket.Listener {

  static final String ENTER = "\uE007";

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Pattern LISTENING = Pattern.compile("BiDi listening on (\\S+)\n");

  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private final StringBuilder answer = new StringBuilder();
  private final HttpClient client = HttpClient.newHttpClient();
  private final Process process;
  private final Path output;
  private @Nullable WebSocket socket;
  private String tab = "";

  Firefox(Path profile) throws IOException {
    String program = Prerequisite.program("firefox-esr", "firefox-esr").toString();
    Files.createDirectories(profile);
    // Without DNS, Firefox can't reach its maker's services.
    Files.writeString(profile.resolve("user.js"), "user_pref('network.dns.disabled', true);\n");
    output = profile.resolve("output.txt");
    ProcessBuilder builder =
        new ProcessBuilder(
            program, "--headless", "--remote-debugging-port=0", "--profile", profile.toString());
    builder.environment().put("HOME", profile.toString());
    process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
  }

  /** Opens the page. Call this once, before all other methods. */
  void open(String link) throws Exception {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    Matcher address = LISTENING.matcher("");
    while (!address.reset(Files.readString(output)).find()) {
      assertThat(process.isAlive() && System.nanoTime() < deadline)
          .as(Files.readString(output))
          .isTrue();
      Thread.sleep(100);
    }
    socket =
        client
            .newWebSocketBuilder()
            .buildAsync(URI.create(address.group(1) + "/session"), this)
            .get();
    call("session.new", Map.of("capabilities", Map.of()));
    tab = call("browsingContext.create", Map.of("type", "tab")).get("context").stringValue();
    call("browsingContext.navigate", Map.of("context", tab, "url", link, "wait", "complete"));
  }

  void type(String keys) throws InterruptedException {
    var strokes =
        keys.chars()
            .mapToObj(Character::toString)
            .flatMap(key ->
                List.of("keyDown", "keyUp").stream()
                    .map(type -> Map.of("type", type, "value", key)))
            .toList();
    call(
        "input.performActions",
        Map.of(
            "context",
            tab,
            "actions",
            List.of(Map.of("type", "key", "id", "keys", "actions", strokes))));
  }

  /** Returns the value of a JavaScript expression or promise, as text. */
  String evaluate(String expression) throws InterruptedException {
    JsonNode result =
        call(
            "script.evaluate",
            Map.of(
                "expression", expression, "target", Map.of("context", tab), "awaitPromise", true));
    assertThat(result.has("result")).as("%s", result).isTrue();
    return result.get("result").path("value").asString();
  }

  void awaitText(String selector, String pattern) throws InterruptedException {
    String text = "document.querySelector('%s')?.textContent ?? 'nothing'".formatted(selector);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (String seen = evaluate(text); !seen.matches("(?s)" + pattern); seen = evaluate(text)) {
      assertThat(System.nanoTime() < deadline).as("instead of %s: %s", pattern, seen).isTrue();
      Thread.sleep(50);
    }
  }

  private JsonNode call(String method, Map<String, Object> parameters) throws InterruptedException {
    JsonMapper json = JsonMapper.shared();
    requireNonNull(socket)
        .sendText(
            json.writeValueAsString(Map.of("id", 1, "method", method, "params", parameters)), true)
        .join();
    JsonNode reply =
        json.readTree(requireNonNull(answers.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), method));
    assertThat(reply.has("result")).as("%s", reply).isTrue();
    return reply.get("result");
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
    answer.append(part);
    if (isLast) {
      answers.add(answer.toString());
      answer.setLength(0);
    }
    from.request(1);
    return null;
  }

  @Override
  public void close() {
    client.shutdownNow();
    List<ProcessHandle> children = process.descendants().toList();
    var _ = process.destroyForcibly().onExit().join();
    children.forEach(ProcessHandle::destroyForcibly);
  }
}
