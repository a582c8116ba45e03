package cutline.chaos.requests;

import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpServer;
import cutline.api.Application;
import cutline.api.Cutline;
import cutline.api.Node;
import cutline.api.NodeBuilder;
import cutline.api.Request;
import cutline.api.Service;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import orders.Front;
import orders.Gateway;
import orders.Message;
import orders.Orders;
import orders.Stock;
import org.postgresql.ds.PGSimpleDataSource;

/** Runs one node of the example as a standby node, with a few commands for the drill. */
public final class ShopMain {

  static final int SEATS = 1_000_000;
  static final Duration ORDER_TIMEOUT = Duration.ofSeconds(3);
  static final Duration SERVICE_TIMEOUT = Duration.ofSeconds(1);

  private static final String NAME = System.getProperty("name", "");

  private ShopMain() {}

  /** Each argument is a peer, such as {@code stock=127.0.0.1:7101}. */
  public static void main(String[] peers) throws IOException {
    var server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.getInteger("http")), 0);
    if (NAME.equals("stock")) {
      start(Cutline.node(NAME, new Stock(SEATS)), peers);
    } else {
      var gateway = new Gateway(HttpClient.newHttpClient(), URI.create(System.getProperty("pay")));
      var builder = Cutline.node(NAME, new Orders(ORDER_TIMEOUT));
      var node = start(builder.service("gateway", 16, SERVICE_TIMEOUT, stubborn(gateway)), peers);
      server.createContext("/orders", new Front(node));
      server.createContext(
          "/admin",
          exchange -> {
            try {
              Provider.respond(exchange, 200, obey(node, Provider.body(exchange).split(" ", -1)));
            } catch (CompletionException | IOException e) {
              Provider.respond(exchange, 503, e.toString());
            }
          });
    }
    server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    server.start();
    IO.println("front " + server.getAddress().getPort());
    IO.readln(); // Returns when the drill has ended, even if it was killed.
    System.exit(0);
  }

  private static <A extends Application<Integer, Message>> Node<Integer, Message, A> start(
      NodeBuilder<Integer, Message, A> builder, String[] peers) throws IOException {
    Map<String, String> addresses = new TreeMap<>();
    for (String peer : peers) {
      addresses.put(peer.substring(0, peer.indexOf('=')), peer.substring(peer.indexOf('=') + 1));
    }
    var database = new PGSimpleDataSource();
    database.setUrl(System.getProperty("store"));
    return builder
        .peers(addresses)
        .listen("127.0.0.1", Integer.getInteger("port"))
        .codec(Message.CODEC)
        .store(database, "public")
        .standby()
        .start();
  }

  /** The gateway gives up when it is interrupted, so the node would never see a late answer. */
  private static Service<Message> stubborn(Gateway gateway) {
    return (id, request, age) -> {
      var call = new FutureTask<>(() -> gateway.call(id, request, age));
      CompletableFuture.runAsync(call, Thread::startVirtualThread).join();
      Thread.interrupted();
      return call.get();
    };
  }

  private static String obey(Node<Integer, Message, Orders> node, String[] command)
      throws IOException {
    switch (command[0]) {
      case "snapshot" -> node.snapshot(Duration.ofSeconds(10)).join().save(Path.of(command[1]));
      case "restore" -> node.restore(command[1]).join();
      case "forgotten" -> {
        return node.forgotten().join().stream()
            .map(Request::id)
            .map(Gateway::shortId)
            .collect(joining(" "));
      }
      default -> throw new IllegalArgumentException(command[0]);
    }
    return "done";
  }
}
