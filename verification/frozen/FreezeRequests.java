import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.postgresql.ds.PGSimpleDataSource;

/** Writes the stores of {@code FrozenRequestsTest}, which says what each of them contains. */
final class FreezeRequests implements Application<String, String> {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private String paid = "";

  @Override
  public void onRequest(String key, String request, Context<String> context) {
    switch (request) {
      case "buy" -> context.request("provider", key, key);
      case "crash" -> throw new StackOverflowError("a fatal request");
      default -> {}
    }
  }

  @Override
  public void deliver(String from, String answer, Context<String> context) {
    if (from.equals("mailer")) {
      throw new StackOverflowError("a fatal answer");
    }
    paid += answer + " ";
    context.reply(answer, "paid " + answer);
  }

  @Override
  public String capture() {
    return paid;
  }

  @Override
  public void restore(String state) {
    paid = state;
  }

  private static String charge(String id, String order, Duration age) throws IOException {
    if (order.equals("stuck")) {
      throw new IOException("this request stays unanswered");
    }
    return order;
  }

  private static Node<String, String, FreezeRequests> start(String url, String name)
      throws IOException {
    var builder =
        Cutline.node(name, new FreezeRequests())
            .peers(Map.of("A", "localhost:22101", "B", "localhost:22102"))
            .service("provider", 1, TIMEOUT, FreezeRequests::charge)
            .service("mailer", 1, TIMEOUT, (_, mail, _) -> mail)
            .codec(Codec.json(String.class, String.class));
    if (url.isEmpty()) {
      return builder.store(Path.of(name)).start();
    }
    var database = new PGSimpleDataSource();
    database.setUrl(url);
    return builder.store(database).start();
  }

  private static void awaitEnd(Node<?, ?, ?> node) {
    node.ended().exceptionally(_ -> null).join();
  }

  /** Takes a JDBC URL, or an empty argument for directories. */
  static void main(String[] arguments) throws Exception {
    String url = arguments[0];
    try (var b = start(url, "B")) {
      try (var a = start(url, "A")) {
        a.request("ann", "buy", TIMEOUT).join();
        String first = a.checkpoint(TIMEOUT).join();
        a.request("lost", "buy", TIMEOUT).join();
        a.restore(first).join();
        a.request("bob", "buy", TIMEOUT).join();
        var _ = a.request("stuck", "buy", TIMEOUT);
        var _ = a.request("idle", "wait", TIMEOUT);
        a.snapshot(TIMEOUT).join().save(Path.of("saved.snapshot"));
        a.request("cat", "buy", TIMEOUT).join();
        var _ = a.run((_, context) -> context.request("mailer", "mail", "hello"));
        awaitEnd(a);
      }
      try (var a = start(url, "A")) {
        while (a.blockedChannels().join().isEmpty()) {
          Thread.sleep(10);
        }
        a.awaitPeers(TIMEOUT).join();
        String last = a.checkpoint(TIMEOUT).join();
        while (!b.restorable().join().contains(last)) {
          Thread.sleep(10);
        }
        var _ = a.request("fatal", "crash", TIMEOUT);
        awaitEnd(a);
      }
      if (url.isEmpty()) {
        b.run((shop, _) -> shop.paid = "x".repeat(1_100_000)).join();
      }
    }
  }
}
