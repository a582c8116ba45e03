package orders;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import cutline.api.KeyReusedException;
import cutline.api.Node;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import orders.Message.Done;
import orders.Message.Place;

/** Takes orders over HTTP. The body is a card, and the header Idempotency-Key names the order. */
public record Front(Node<Integer, Message, Orders> node) implements HttpHandler {

  private static final int MAX_CARD = 100;

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    String key = exchange.getRequestHeaders().getFirst("Idempotency-Key");
    byte[] body = exchange.getRequestBody().readNBytes(MAX_CARD + 1);
    if (!exchange.getRequestMethod().equals("POST") || body.length > MAX_CARD) {
      respond(exchange, 400, "post a card of at most " + MAX_CARD + " bytes");
      return;
    }
    String card = new String(body, UTF_8);
    try {
      Message reply = node.request(key, new Place(card), Duration.ofSeconds(10)).join();
      respond(exchange, 200, ((Done) reply).status().name());
    } catch (CompletionException e) {
      int status =
          switch (e.getCause()) {
            case RefusedException repeatIt -> 503;
            case OutcomeUnknownException repeatIt -> 503;
            case KeyReusedException otherOrder -> 422;
            case IllegalArgumentException invalidKey -> 400;
            default -> 500;
          };
      // Anyone can send any key, so the first order's outcome isn't for this client.
      respond(exchange, status, status == 422 ? "this key already has an order" : e.getCause().getMessage());
    }
  }

  static void respond(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      byte[] body = (text + "\n").getBytes(UTF_8);
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
