package cutline.chaos.requests;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A payment provider that carries out each Idempotency-Key once, but fails in every other way. It
 * also forgets an id soon after the shop has committed its answer.
 */
final class Provider implements AutoCloseable {

  /** Long enough for the attempts that were already running to arrive. */
  private static final Duration MEMORY = Duration.ofSeconds(3);

  /** The order of each id that has been carried out. */
  final Map<String, String> charges = new ConcurrentHashMap<>();

  final Map<String, String> refunds = new ConcurrentHashMap<>();
  volatile boolean isDown;

  /** The ids that have been carried out a second time, because they were forgotten. */
  final Set<String> paidTwice = ConcurrentHashMap.newKeySet();

  /** When each id will be forgotten, on {@link System#nanoTime}. */
  private final Map<String, Long> forgetsAt = new ConcurrentHashMap<>();

  private final Map<String, Integer> answers = new ConcurrentHashMap<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final Random random;
  private final Consumer<String> count;

  Provider(long seed, Consumer<String> count) throws IOException {
    this.random = new Random(seed);
    this.count = count;
    server.createContext("/charges", exchange -> respond(exchange, decide(exchange, charges), ""));
    server.createContext("/refunds", exchange -> respond(exchange, decide(exchange, refunds), ""));
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
  }

  String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
  }

  /** Notes that the shop has committed the answers to these ids, if they have been carried out. */
  void forgetSoon(Collection<String> ids) {
    ids.forEach(id -> forgetsAt.putIfAbsent(id, System.nanoTime() + MEMORY.toNanos()));
  }

  boolean isForgotten(String id) {
    return forgetsAt.getOrDefault(id, Long.MAX_VALUE) < System.nanoTime();
  }

  private int decide(HttpExchange exchange, Map<String, String> done) throws IOException {
    String id = exchange.getRequestHeaders().getFirst("Idempotency-Key");
    String[] orderAndCard = body(exchange).split(" ", -1);
    int luck = random.nextInt(100);
    if (isDown || luck < 10) {
      count.accept(isDown ? "calls in an outage" : "failures before the effect");
      return 503;
    } else if (orderAndCard[1].equals("expired")) {
      return 402;
    }
    if (done.putIfAbsent(id, orderAndCard[0]) != null && isForgotten(id)) {
      paidTwice.add(id);
    }
    if (luck < 20) {
      count.accept("failures after the effect");
      return 500;
    }
    int earlier = answers.getOrDefault(id, 0);
    if (luck < 28) {
      LockSupport.parkNanos(ShopMain.SERVICE_TIMEOUT.multipliedBy(2).toNanos());
      if (answers.getOrDefault(id, 0) > earlier) {
        count.accept("doubled answers");
      }
    }
    answers.merge(id, 1, Integer::sum);
    return 200;
  }

  static String body(HttpExchange exchange) throws IOException {
    return new String(exchange.getRequestBody().readAllBytes(), UTF_8);
  }

  static void respond(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(text.getBytes(UTF_8));
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
