import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import cutline.api.Cutline;
import cutline.api.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.postgresql.ds.PGSimpleDataSource;

/** Writes the stores of {@code FrozenStoresTest}. It has no {@code onTimer}, so no timer fires. */
final class Freeze implements Application<Long, Long> {

  private long sum;

  @Override
  public void deliver(String from, Long number, Context<Long> context) {
    if (number < 0) {
      throw new IllegalArgumentException("this message stays in flight");
    }
    sum += number;
    context.keyedState("last", Long.class).put(from, number);
  }

  @Override
  public Long capture() {
    return sum;
  }

  @Override
  public void restore(Long state) {
    sum = state;
  }

  private static Node<Long, Long, Freeze> start(String name, String url) throws Exception {
    var builder =
        Cutline.node(name, new Freeze())
            .peers(Map.of("A", "localhost:22101", "B", "localhost:22102"))
            .codec(Codec.json(Long.class, Long.class));
    if (url.isEmpty()) {
      return builder.store(Path.of(name)).start();
    }
    var database = new PGSimpleDataSource();
    database.setUrl(url);
    return builder.store(database).start();
  }

  /** Takes a JDBC URL, or an empty argument for directories. */
  public static void main(String[] arguments) throws Exception {
    try (var a = start("A", arguments[0])) {
      try (var b = start("B", arguments[0])) {
        a.run((_, context) -> context.send("B", 5L)).join();
        b.run((_, context) -> context.send("A", -1L)).join();
        b.run((_, context) -> context.setTimer("overdue", Instant.EPOCH)).join();
        a.snapshot(Duration.ofMinutes(1)).join().save(Path.of("saved.snapshot"));
        a.run((_, context) -> context.send("B", 7L)).join();
        while (b.call((freeze, _) -> freeze.sum).join() < 12 || b.restorable().join().isEmpty()) {
          Thread.sleep(10);
        }
      }
      a.run((_, context) -> context.send("B", 30L)).join();
    }
  }
}
