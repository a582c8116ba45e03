package cutline.chaos.requests;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.api.GlobalSnapshot;
import cutline.cli.testing.Program;
import cutline.servers.PostgresCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import orders.Message;
import orders.Orders.Status;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code -Dcutline.seed=SEED} changes the random choices. No seed fixes their timing. */
@Tag("long")
@Tag("endurance")
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // The test starts the shop and the provider.
class RequestsIT {

  private static final long SEED = Long.getLong("cutline.seed", 1);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private record Reply(String node, String key, Status status, long start, long end) {}

  private record Restore(Audit target, long start, long end) {}

  private final Random random = new Random(SEED);
  private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
  private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
  private final List<Restore> restores = new ArrayList<>();
  private final List<FutureTask<?>> clients = new ArrayList<>();
  private final Set<String> forgottenByProvider = new HashSet<>();
  private volatile boolean isOpen = true;
  private Set<String> forgotten = Set.of();
  private Provider provider;
  private Shop shop;

  @TempDir private Path directory;

  @Test
  void everyRequestTakesEffectOnce() throws Exception {
    try (var database = new PostgresCluster();
        var payments = new Provider(SEED, this::count)) {
      database.create("shop");
      provider = payments;
      shop = new Shop(directory, database.jdbcUrl("shop", PostgresCluster.OWNER), provider.url());
      try {
        drill();
        checkTheEnd();
      } catch (Exception | AssertionError e) {
        shop.log().forEach(System.out::println);
        throw e;
      } finally {
        isOpen = false;
        shop.close();
        System.out.println("Seed " + SEED + ": " + counts);
      }
    }
    assertThat(counts)
        .containsKeys(
            "kills",
            "takeovers after a kill",
            "takeovers after a freeze",
            "restores",
            "repeats",
            "repeats across a restore",
            "calls in an outage",
            "failures before the effect",
            "failures after the effect",
            "doubled answers",
            "refunds",
            "forgotten charges",
            "answers that only the journal had",
            "snapshots with unanswered requests",
            "snapshots with seats in flight");
  }

  private void drill() throws Exception {
    shop.launch("stock");
    open("orders");
    shop.awaitOwner("stock");
    troubles("orders");
    shop.members.add("orders2");
    takeOver("stock", false);
    open("orders2");
    takeOver("orders", false);
    troubles("orders2");
    takeOver("stock", true);
    restore(() -> restart("orders"));
    restore(() -> {});
  }

  private void troubles(String node) throws Exception {
    restart(node);
    work();
    Audit beforeOutage = audit();
    outage(node);
    restore(beforeOutage, () -> {});
    restore(() -> restart("stock"));
    takeOver(node, true);
    work();
  }

  /** Orders time out while the provider is down, so their late charges must be refunded. */
  private void outage(String node) throws Exception {
    provider.isDown = true;
    Thread.sleep(ShopMain.ORDER_TIMEOUT.multipliedBy(2));
    takeOver(node, false);
    audit();
    int goal = provider.refunds.size() + 8;
    provider.isDown = false;
    until("refunds", provider.refunds::size, size -> size >= goal);
    audit();
  }

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  private static <T> T until(String what, Callable<T> attempt, Predicate<T> isDone) {
    return Awaitility.await(what).atMost(TIMEOUT).pollInSameThread().until(attempt, isDone);
  }

  private static <T> FutureTask<T> inBackground(Callable<T> task) {
    var future = new FutureTask<>(task);
    Thread.startVirtualThread(future);
    return future;
  }

  /** Starts a node that takes orders, and its clients. */
  private void open(String node) throws Exception {
    shop.launch(node);
    shop.awaitOwner(node);
    for (int client = 0; client < 8; client++) {
      String name = node + "-" + client;
      Random choices = new Random(random.nextLong());
      clients.add(inBackground(() -> buy(node, name, choices)));
    }
  }

  /** A client that places orders, and also repeats recent ones that have had their reply. */
  private int buy(String node, String name, Random choices) throws InterruptedException {
    int placed = 0;
    while (isOpen) {
      boolean isRepeat = placed > 0 && choices.nextInt(3) == 0;
      int number = isRepeat ? placed - choices.nextInt(Math.min(placed, 10)) : ++placed;
      String key = name + "-" + number;
      long start = System.nanoTime();
      String response;
      do {
        Thread.sleep(choices.nextInt(200));
        response =
            shop.post(
                node, "/orders", key, number % 10 == 0 ? "expired" : "visa", Duration.ofSeconds(2));
        assertThat(response).as(key).matches("(?s)200 (PAID|CANCELED)|503 .*|no response.*");
        count(isRepeat ? "repeats" : "orders sent");
        isRepeat = true;
      } while (!response.startsWith("200") && isOpen);
      if (response.startsWith("200")) {
        replies.add(
            new Reply(node, key, Status.valueOf(response.substring(4)), start, System.nanoTime()));
      }
    }
    return placed;
  }

  /** Audits snapshots until the clients have had some more replies. */
  private void work() {
    int goal = replies.size() + 100;
    until(
        "the clients get replies",
        () -> {
          Thread.sleep(300);
          audit();
          return replies.size();
        },
        size -> size >= goal);
  }

  private void restart(String node) throws Exception {
    shop.latest(node).signal("KILL").exitCode();
    shop.launch(node);
    shop.awaitOwner(node);
    count("kills");
  }

  private void takeOver(String node, boolean freezes) throws Exception {
    Program old = shop.latest(node);
    shop.launch(node).awaitErr(".*stands by.*");
    old.signal(freezes ? "STOP" : "KILL");
    shop.awaitOwner(node);
    if (freezes) {
      old.signal("CONT");
      work();
    }
    old.close();
    count("takeovers after a " + (freezes ? "freeze" : "kill"));
  }

  private interface Fault {
    void happen() throws Exception;
  }

  /** Restores a snapshot that later orders have followed. The fault races the restore. */
  private void restore(Fault fault) throws Exception {
    work();
    Audit target = audit();
    int goal = replies.size() + 60;
    until("later orders", replies::size, size -> size >= goal);
    restore(target, fault);
  }

  private void restore(Audit target, Fault fault) throws Exception {
    // The provider must have forgotten some of the ids that the restored state will need again.
    Set<String> later = audit().answered(provider);
    later.removeAll(target.answered(provider));
    until("the provider forgets", () -> later, ids -> ids.stream().allMatch(provider::isForgotten));
    long start = System.nanoTime();
    var outcome = inBackground(() -> ask("orders", "restore " + target.snapshot.id()));
    Thread.sleep(random.nextInt(1 << random.nextInt(8)));
    fault.happen();
    count(
        outcome.get().startsWith("200")
            ? "restores"
            : "restores refused or with an unknown outcome");
    audit();
    forgottenByProvider.addAll(later);
    restores.add(new Restore(target, start, System.nanoTime()));
  }

  private String ask(String node, String command) throws InterruptedException {
    return shop.post(node, "/admin", "none", command, TIMEOUT);
  }

  private String insist(String node, String command) {
    return until(command, () -> ask(node, command), text -> text.startsWith("200")).substring(4);
  }

  private Audit audit() throws Exception {
    for (FutureTask<?> client : clients) {
      if (client.isDone()) {
        client.get();
      }
    }
    Map<String, String> charges = Map.copyOf(provider.charges);
    List<String> fronts = shop.members.subList(1, shop.members.size());
    forgotten = new HashSet<>();
    for (String node : fronts) {
      forgotten.addAll(List.of(insist(node, "forgotten").split(" ", -1)));
    }
    count("snapshots");
    Path file = directory.resolve("snapshot-" + counts.get("snapshots"));
    insist(fronts.get(random.nextInt(fronts.size())), "snapshot " + file.getFileName());
    var audit = new Audit(GlobalSnapshot.load(file, Message.CODEC));
    audit.checkExactness();
    audit.checkMoney(provider, charges, forgotten);
    provider.forgetSoon(audit.answered(provider));
    if (audit.snapshot.unanswered().stream().anyMatch(each -> each.service() != null)) {
      count("snapshots with unanswered requests");
    }
    if (audit.seatsInFlight() > 0) {
      count("snapshots with seats in flight");
    }
    return audit;
  }

  private void checkTheEnd() throws Exception {
    work();
    until(
        "a snapshot has seats in flight",
        this::audit,
        _ -> counts.containsKey("snapshots with seats in flight"));
    isOpen = false;
    for (FutureTask<?> client : clients) {
      client.get();
    }
    until(
        "all requests are answered",
        this::audit,
        audit -> audit.snapshot.unanswered().isEmpty() && audit.snapshot.inFlight().isEmpty());
    Audit last = audit();
    provider.charges.forEach((id, order) -> {
      if (forgotten.contains(id)) {
        count("forgotten charges");
        assertThat(last.orders.get(order))
            .as("the order of the forgotten %s", id)
            .isNotEqualTo(Status.PAID);
      }
    });
    provider.refunds.forEach((id, order) -> {
      count("refunds");
      assertThat(provider.charges).containsValue(order);
      if (last.orders.get(order) != Status.CANCELED) {
        count(
            last.orders.containsKey(order)
                ? "forgotten refunds of paid orders"
                : "forgotten refunds");
        assertThat(forgotten).as("the refund of an order that isn't canceled").contains(id);
      }
    });
    forgottenByProvider.retainAll(last.answered(provider));
    forgottenByProvider.forEach(_ -> count("answers that only the journal had"));
    checkReplies(last);
    assertThat(shop.log())
        .noneMatch(line -> line.contains("SEVERE") && !line.contains("another process"));
  }

  /** Each reply must equal the key's next one, and its last one must equal the final state. */
  private void checkReplies(Audit last) throws InterruptedException {
    Map<String, Reply> previous = new HashMap<>();
    for (Reply reply : replies) {
      Reply before = previous.put(reply.key(), reply);
      if (before != null && mayBeForgotten(before, reply.end())) {
        count("repeats across a restore");
      } else if (before != null) {
        assertThat(reply.status()).as("the repeat of %s", before).isEqualTo(before.status());
      }
    }
    for (Reply reply : previous.values()) {
      if (!mayBeForgotten(reply, System.nanoTime())) {
        assertThat(last.orders.get(reply.key()))
            .as("the order of %s", reply)
            .isEqualTo(reply.status());
        // The example would also answer a repeat from its own state. Only the node knows the hash.
        assertThat(shop.post(reply.node(), "/orders", reply.key(), "other", TIMEOUT))
            .startsWith("422");
      }
    }
  }

  private boolean mayBeForgotten(Reply reply, long until) {
    return restores.stream()
        .anyMatch(each ->
            each.end() > reply.start()
                && each.start() < until
                && !each.target().isSettled(reply.key()));
  }
}
