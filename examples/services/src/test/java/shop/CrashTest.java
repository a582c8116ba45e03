package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.servers.PostgresCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Backs up all four services while programs and servers are killed, and restores every fourth
 * backup. {@code -Dbackups=40} sets the number of backups.
 */
class CrashTest {

  /** The queries return the orders that the sender has sent, and that the receiver has handled. */
  private record Step(String sender, String sent, String receiver, String handled) {}

  private static final String PAYMENTS = "SELECT order_id FROM payment";
  private static final String PARCELS = "SELECT order_id FROM parcel";
  private static final String LETTERS = "SELECT order_id FROM letter";
  private static final String COUNTED = "SELECT id FROM orders, generate_series(1, %s)";
  private static final List<Step> STEPS =
      List.of(
          new Step("orders", "SELECT id FROM orders", "payments", PAYMENTS),
          new Step("payments", PAYMENTS, "orders", COUNTED.formatted("paid")),
          new Step("payments", PAYMENTS, "shipping", PARCELS),
          new Step("shipping", PARCELS, "mail", LETTERS),
          new Step("mail", LETTERS, "orders", COUNTED.formatted("notified")));

  private static final int BACKUPS = Integer.getInteger("backups", 3);
  private static final List<String> VICTIMS =
      List.of(
          "mail-sidecar postgres kafka shipping payments shipping-sidecar mail orders".split(" "));

  @TempDir private Path directory;
  private final Random random = new Random(7);
  private final RestClient client = RestClient.create();
  private final ScheduledExecutorService customer = Executors.newSingleThreadScheduledExecutor();
  private volatile boolean isBuying = true;
  private Shop shop;

  @BeforeEach
  void open() throws Exception {
    shop = new Shop(directory);
    customer.scheduleWithFixedDelay(this::buy, 0, 100, TimeUnit.MILLISECONDS);
  }

  @AfterEach
  void close() throws Exception {
    customer.shutdownNow();
    if (shop != null) {
      shop.close();
    }
  }

  private void buy() {
    try {
      if (isBuying) {
        client.post().uri(url(shop.ordersPort, "/orders?cents=999")).retrieve().toBodilessEntity();
      }
    } catch (RestClientException e) {
      // The shop is down, so the customer tries again.
    }
  }

  private static String url(int port, String path) {
    return "http://127.0.0.1:" + port + path;
  }

  private String get(String path) {
    return client.get().uri(url(shop.healthPort, path)).retrieve().body(String.class);
  }

  @Test
  void everyOrderTakesEachStepOnceWhateverCrashes() throws Exception {
    awaitBusiness();
    supervise(() -> get("/health")); // This fails until the status is 200.
    shop.kill("shipping");
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() -> !get("/metrics").contains("cutline_inbox_waiting 0\n"));
    setAsideAndAwaitRetry();
    for (int i = 0; i < BACKUPS; i++) {
      String victim = VICTIMS.get(i % VICTIMS.size());
      FutureTask<JsonNode> taking = new FutureTask<>(this::take);
      new Thread(taking).start();
      Thread.sleep(random.nextInt(5_000)); // Any moment of the backup will do.
      shop.kill(victim);
      JsonNode manifest = taking.get(10, TimeUnit.MINUTES);
      Path backup = directory.resolve("backups").resolve(manifest.get("id").asString());
      copy(backup);
      int inFlight = inFlight("copy_");
      System.out.printf("%s: %d in flight; killed %s%n", backup.getFileName(), inFlight, victim);
      assertThat(inFlight).isEqualTo(manifest.get("inFlight").asInt());
      if (i == 0) {
        assertThat(manifest.at("/services/shipping/waiting").asInt()).isPositive();
      }
      if (i % 4 == 0) {
        restore(backup);
      }
      awaitBusiness();
    }
    settle();
    assertThat(directory.resolve("backups").toFile().list()).hasSize(1);
    Process sidecar = shop.process("mail-sidecar");
    sidecar.destroy();
    assertThat(sidecar.waitFor(2, TimeUnit.MINUTES)).isTrue();
    String released = "SELECT relay_until = '-infinity' FROM cutline.service";
    assertThat(database("mail").queryForObject(released, Boolean.class)).isTrue();
  }

  private void setAsideAndAwaitRetry() {
    String move =
        """
        WITH moved AS (DELETE FROM cutline.inbox RETURNING sender, key, type, headers, payload)
        INSERT INTO cutline.set_aside (sender, key, type, headers, payload, reason) SELECT *, 'test' FROM moved
        """;
    await().atMost(Duration.ofMinutes(2)).until(() -> database("shipping").update(move) > 0);
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> orders("shipping", "SELECT id FROM cutline.set_aside").isEmpty());
  }

  private JsonNode take() throws Exception {
    String config = "--config=" + shop.config(PostgresCluster.BACKUP);
    String to = "--to=" + directory.resolve("backups");
    String manifest =
        await()
            .atMost(Duration.ofMinutes(10))
            .ignoreExceptions() // The command gives up at once if a database is down.
            .until(
                () -> shop.cutline("backup", "take", config, to, "--keep=1", "--json"),
                line -> true);
    return JsonMapper.shared().readTree(manifest);
  }

  private void copy(Path backup) throws Exception {
    for (String service : Shop.SERVICES) {
      shop.postgres.execute("DROP DATABASE IF EXISTS copy_" + service);
      shop.postgres.execute("CREATE DATABASE copy_" + service);
      String dump = "" + backup.resolve(service + ".dump");
      shop.run("pg_restore", "-U", PostgresCluster.USER, "-d", "copy_" + service, dump);
    }
  }

  private void restore(Path backup) throws Exception {
    isBuying = false;
    shop.stop();
    for (String service : Shop.SERVICES) {
      shop.postgres.execute("DROP DATABASE %s WITH (FORCE)".formatted(service));
    }
    shop.cutline("backup", "restore", "" + backup, "--config=" + shop.config(PostgresCluster.USER));
    settle();
    assertThat(orders("mail", LETTERS))
        .containsExactlyInAnyOrderElementsOf(orders("copy_orders", "SELECT id FROM orders"));
    System.out.printf("%s: restored%n", backup.getFileName());
    isBuying = true;
  }

  /** Waits until a new order has taken all steps. */
  private void awaitBusiness() {
    String newest = "SELECT coalesce(max(id), 0) FROM orders";
    long before = supervise(() -> orders("orders", newest).getFirst());
    supervise(() -> orders("orders", newest + " WHERE notified > 0").getFirst() > before ? 1 : null);
  }

  private void settle() {
    isBuying = false;
    String unfinished = "SELECT id FROM orders WHERE notified = 0 OR paid = 0";
    supervise(() -> orders("orders", unfinished).isEmpty() ? 1 : null);
    await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> assertThat(inFlight("")).isZero());
  }

  /** Keeps all programs running until {@code result} returns something. */
  private <T> T supervise(Callable<T> result) {
    return await()
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .until(
            () -> {
              shop.start();
              return result.call();
            },
            found -> found != null);
  }

  private JdbcTemplate database(String name) {
    return shop.database(name, PostgresCluster.USER);
  }

  private List<Long> orders(String database, String sql) {
    return database(database).queryForList(sql, Long.class);
  }

  /**
   * Checks that each message was either handled once or is in flight, in the databases whose names
   * start with {@code prefix}. Returns how many messages are in flight.
   */
  private int inFlight(String prefix) {
    int count = 0;
    for (Step step : STEPS) {
      String sender = prefix + step.sender();
      String receiver = prefix + step.receiver();
      String from = " WHERE sender = '%s'".formatted(step.sender());
      List<Long> inFlight =
          new ArrayList<>(orders(receiver, "SELECT key::bigint FROM cutline.inbox" + from));
      Map<Object, Long> received = new HashMap<>();
      database(receiver)
          .queryForList("SELECT partition, number FROM cutline.received" + from)
          .forEach(row -> received.merge(row.get("partition"), (Long) row.get("number"), Math::max));
      String outbox = "SELECT partition, number, key FROM cutline.outbox WHERE receiver = ?";
      for (Map<String, Object> row : database(sender).queryForList(outbox, step.receiver())) {
        Long number = (Long) row.get("number");
        if (number == null || number > received.getOrDefault(row.get("partition"), 0L)) {
          inFlight.add(Long.valueOf((String) row.get("key")));
        }
      }
      List<Long> handled = orders(receiver, step.handled());
      assertThat(Stream.concat(handled.stream(), inFlight.stream()).sorted().toList())
          .as("%s", step)
          .isEqualTo(orders(sender, step.sent() + " ORDER BY 1"));
      count += inFlight.size();
    }
    return count;
  }
}
