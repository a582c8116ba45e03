package cutline.bench;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.Node;
import java.time.Duration;
import java.util.Map;
import org.postgresql.ds.PGSimpleDataSource;

/** The shop as one node of the library, in PostgreSQL, with JSON and the default settings. */
record LibraryShop(Node<Integer, LibraryShop.Message, LibraryShop.Accounts> node)
    implements RequestLoad.Shop {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  sealed interface Message {}

  record Order(int account) implements Message {}

  record Charge(String order) implements Message {}

  record Charged(String order, String receipt) implements Message {}

  record Receipt(String text) implements Message {}

  static final class Accounts implements Application<Integer, Message> {

    @Override
    public void onRequest(String key, Message request, Context<Message> context) {
      orders(context).merge(Integer.toString(((Order) request).account()), 1L, Long::sum);
      context.request("provider", key, new Charge(key));
    }

    @Override
    public void deliver(String from, Message answer, Context<Message> context) {
      Charged charged = (Charged) answer;
      context.reply(charged.order(), new Receipt(charged.receipt()));
    }

    static Map<String, Long> orders(Context<Message> context) {
      return context.keyedState("orders", Long.class);
    }

    @Override
    public Integer capture() {
      return 0;
    }

    @Override
    public void restore(Integer state) {}
  }

  /** The argument is a JDBC URL. */
  static void main(String[] arguments) throws Exception {
    PGSimpleDataSource database = new PGSimpleDataSource();
    database.setUrl(arguments[0]);
    try (var node =
        Cutline.node("shop", new Accounts())
            .listen(0)
            .codec(Codec.json(Integer.class, Message.class))
            .store(database)
            .service(
                "provider",
                64,
                TIMEOUT,
                (_, charge, _) -> new Charged(((Charge) charge).order(), RequestLoad.charge()))
            .start()) {
      new RequestLoad(new LibraryShop(node)).serve();
    }
  }

  @Override
  public String order(String key, int account) {
    return ((Receipt) node.request(key, new Order(account), TIMEOUT).join()).text();
  }

  @Override
  public long orders() {
    return node.call((_, context) ->
            Accounts.orders(context).values().stream().mapToLong(each -> each).sum())
        .join();
  }
}
