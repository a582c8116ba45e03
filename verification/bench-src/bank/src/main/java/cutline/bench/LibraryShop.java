package cutline.bench;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.postgresql.ds.PGSimpleDataSource;

/** The shop as one node of the library, with JSON and the default settings. */
record LibraryShop(Node<Integer, LibraryShop.Message, LibraryShop.Accounts> node)
    implements RequestLoad.Shop {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String FIRST_KEY = new UUID(0, 0).toString();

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

  /** The argument is a JDBC URL or a directory. */
  static void main(String[] arguments) throws Exception {
    var builder =
        Cutline.node("shop", new Accounts())
            .listen(0)
            .codec(Codec.json(Integer.class, Message.class))
            .service(
                "provider",
                64,
                TIMEOUT,
                (_, charge, _) -> new Charged(((Charge) charge).order(), RequestLoad.charge()));
    if (arguments[0].startsWith("jdbc:")) {
      PGSimpleDataSource database = new PGSimpleDataSource();
      database.setUrl(arguments[0]);
      builder.store(database).standby();
    } else {
      builder.store(Path.of(arguments[0]));
    }
    try (var node = builder.start()) {
      new RequestLoad(new LibraryShop(node)).serve();
    }
  }

  @Override
  public long obey(String command) throws InterruptedException {
    String[] words = command.split(" ", -1);
    return command.equals("restore")
        ? restore()
        : fill(Long.parseLong(words[1]), Integer.parseInt(words[2]));
  }

  /**
   * Places orders as fast as possible, and returns their rate. The checkpoint before them makes the
   * journal keep their outside calls, too.
   */
  private long fill(long orders, int clients) throws InterruptedException {
    node.checkpoint(TIMEOUT).join();
    long start = System.nanoTime();
    var _ = order(FIRST_KEY, 0);
    Semaphore pending = new Semaphore(clients);
    for (long i = 1; i < orders; i++) {
      pending.acquire();
      var _ =
          node.request(
                  UUID.randomUUID().toString(),
                  new Order((int) (i % RequestLoad.ACCOUNTS)),
                  TIMEOUT)
              .whenComplete((_, _) -> pending.release());
    }
    pending.acquire(clients);
    if (orders() != orders || node.restorable().join().isEmpty()) {
      throw new IllegalStateException("an order has failed, or the checkpoint is gone");
    }
    return Math.round(orders * 1e9 / (System.nanoTime() - start));
  }

  /** Restores a new snapshot, and checks that the first order is still answered as a repeat. */
  private long restore() {
    long before = orders();
    String receipt = order(FIRST_KEY, 0);
    String snapshot = node.snapshot(TIMEOUT).join().id();
    var _ = order(UUID.randomUUID().toString(), 0);
    node.restore(snapshot).join();
    if (!order(FIRST_KEY, 0).equals(receipt)
        || orders() != before
        || node.forgotten().join().size() != 1) {
      throw new IllegalStateException("the first key is unknown, or the restore has gone wrong");
    }
    return before;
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
