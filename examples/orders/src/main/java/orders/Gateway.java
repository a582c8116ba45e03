package orders;

import cutline.api.Service;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import orders.Message.*;

/** Calls a payment provider over HTTP. The provider carries out each Idempotency-Key only once. */
public record Gateway(HttpClient client, URI provider) implements Service<Message> {

  @Override
  public Message call(String id, Message request, Duration age) throws Exception {
    return switch (request) {
      case Charge(String order, String card) ->
          post("charges", id, order, card) ? new Charged(order) : new Declined(order);
      case Refund(String order, String card) -> {
        if (!post("refunds", id, order, card)) {
          throw new IOException("the provider has declined the refund of " + order);
        }
        yield new Refunded(order);
      }
      default -> throw new IllegalArgumentException("not for the gateway: " + request);
    };
  }

  /** Some providers take only 36 characters. An id ends in its hash, which is unique by itself. */
  public static String shortId(String id) {
    return id.substring(id.length() - 32);
  }

  /** Returns whether the provider has accepted the request, or throws if it hasn't decided. */
  private boolean post(String path, String id, String order, String card) throws Exception {
    var request =
        HttpRequest.newBuilder(provider.resolve(path))
            .header("Idempotency-Key", shortId(id))
            .POST(BodyPublishers.ofString(order + " " + card));
    int status = client.send(request.build(), BodyHandlers.discarding()).statusCode();
    if (status != 200 && status != 402) {
      throw new IOException("the provider has answered with status " + status);
    }
    return status == 200;
  }
}
