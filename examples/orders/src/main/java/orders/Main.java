package orders;

import com.sun.net.httpserver.HttpServer;
import cutline.api.Cutline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;

/** Runs both nodes, their HTTP front, and a stand-in for the payment provider. */
public final class Main {

  private static final Map<String, String> PEERS =
      Map.of("orders", "localhost:7121", "stock", "localhost:7122");

  public static void main(String[] arguments) throws IOException {
    var server = HttpServer.create(new InetSocketAddress("localhost", 7120), 0);
    var gateway = new Gateway(HttpClient.newHttpClient(), URI.create("http://localhost:7120/provider/"));
    Cutline.node("stock", new Stock(8))
        .peers(PEERS)
        .codec(Message.CODEC)
        .store(Path.of("data", "stock"))
        .start();
    var node =
        Cutline.node("orders", new Orders(Duration.ofMinutes(15)))
            .service("gateway", 16, Duration.ofSeconds(5), gateway)
            .peers(PEERS)
            .codec(Message.CODEC)
            .store(Path.of("data", "orders"))
            .start();
    server.createContext("/orders", new Front(node));
    addProvider(server);
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
    System.out.println("Post your orders to http://localhost:7120/orders");
  }

  private static void addProvider(HttpServer server) {
    Set<String> done = ConcurrentHashMap.newKeySet();
    server.createContext(
        "/provider/",
        exchange -> {
          String id = exchange.getRequestHeaders().getFirst("Idempotency-Key");
          if (done.add(id)) {
            System.out.println("The provider carries out " + id);
          }
          Front.respond(exchange, 200, "accepted");
        });
  }
}
