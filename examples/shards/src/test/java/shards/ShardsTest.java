package shards;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cutline.api.GlobalSnapshot;
import cutline.testkit.Scenario;
import cutline.testkit.Summary;
import cutline.testkit.TestNode;
import cutline.testkit.TestSystem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ShardsTest {

  private static final List<String> ALL = List.of("A", "B", "C");

  private final TestSystem<Boolean, Message> system = new TestSystem<>(Message.CODEC);
  private final TestNode<Boolean, Message, Shard> a = initialMember(system, "A");
  private final TestNode<Boolean, Message, Shard> b = initialMember(system, "B");

  private static TestNode<Boolean, Message, Shard> initialMember(
      TestSystem<Boolean, Message> system, String name) {
    return system.add(name, () -> new Shard(name, Shard.INITIAL_MEMBERS));
  }

  /** Adds C, which asks for its share. That request is still in flight. */
  private TestNode<Boolean, Message, Shard> grow() {
    var c = system.grow("C", () -> new Shard("C", ALL));
    a.restart();
    b.restart();
    c.restart();
    c.run(Shard::startOnce);
    return c;
  }

  private void payTenDollarsFromB6ToA1() {
    b.run(Shard::startOnce);
    assertEquals(true, b.call((shard, context) -> shard.pay("B-6", "A-1", 10, context)));
  }

  @Test
  void aNewNodeGetsItsShare() {
    var share = List.of("A-1", "A-2", "B-1", "B-2");
    var c = grow();
    var snapshot = c.snapshot();
    assertEquals(share, Audit.of(snapshot).accounts().get("in flight"));
    assertTrue(isTotalExact(snapshot) && hasOneOwnerEach(snapshot));
    assertEquals(share, Audit.of(c.snapshot()).accounts().get("C"));
  }

  @Test
  void aPaymentFollowsItsAccount() {
    var c = grow();
    system.deliver();
    payTenDollarsFromB6ToA1();
    var snapshot = a.snapshot();
    assertEquals(new Message.Payment("A-1", 10), snapshot.inFlight().getFirst().message());
    assertTrue(isTotalExact(snapshot));
    system.deliver();
    assertEquals(110, c.keyedState("accounts", Account.class).get("A-1").total());
  }

  @Test
  void aMovedTimerFiresOnceAndOnTime() {
    payTenDollarsFromB6ToA1();
    system.deliver();
    Instant due = system.now().plus(Shard.CLEARING_DELAY);
    system.advance(Duration.ofSeconds(1));
    var c = grow();
    system.advance(Duration.between(system.now(), due).minusMillis(1));
    assertEquals(new Account(100, 10, due), c.keyedState("accounts", Account.class).get("A-1"));
    system.advance(Duration.ofMillis(1));
    assertEquals(new Account(110, 0, null), c.keyedState("accounts", Account.class).get("A-1"));
    system.advance(Duration.ofHours(1));
    assertEquals(1, system.steps().stream().filter(step -> step.contains("fires")).count());
  }

  @Test
  void theRulesHoldWhileTheServiceGrows() {
    Summary summary = TestSystem.explore(Message.CODEC, 1, 100, ShardsTest::scenario);
    assertTrue(summary.snapshotsWithMessages() > 0, summary::toString);
  }

  static void scenario(Scenario<Boolean, Message> scenario) {
    var system = scenario.system();
    var a = initialMember(system, "A");
    var b = initialMember(system, "B");
    var c = scenario.grow("C", () -> new Shard("C", ALL));
    a.run(Shard::startOnce);
    b.run(Shard::startOnce);
    scenario.includeRestores();
    scenario.workload(
        20,
        request -> {
          var nodes = c.isRunning() ? List.of(a, b, c) : List.of(a, b);
          nodes
              .get(system.random().nextInt(nodes.size()))
              .run((shard, context) -> shard.payAtRandom(system.random(), context));
        });
    scenario.always("the total is exact", ShardsTest::isTotalExact);
    scenario.always("each account has exactly one owner", ShardsTest::hasOneOwnerEach);
    scenario.always("each timer is with its account", ShardsTest::areTimersWithTheirAccounts);
    scenario.atEnd(
        "all money has cleared",
        snapshot -> ALL.stream().allMatch(node -> snapshot.timers(node).isEmpty()));
  }

  private static boolean isTotalExact(GlobalSnapshot<Boolean, Message> snapshot) {
    assertEquals(Shard.IDS.size() * Shard.OPENING_BALANCE, Audit.of(snapshot).dollars());
    return true;
  }

  private static boolean hasOneOwnerEach(GlobalSnapshot<Boolean, Message> snapshot) {
    var places = Audit.of(snapshot).accounts().values();
    assertEquals(Shard.IDS, places.stream().flatMap(List::stream).sorted().toList());
    return true;
  }

  private static boolean areTimersWithTheirAccounts(GlobalSnapshot<Boolean, Message> snapshot) {
    for (String node : snapshot.states().keySet()) {
      Map<String, Instant> expected = new TreeMap<>();
      var accounts = snapshot.keyedState(node, "accounts", Account.class);
      accounts.values().removeIf(account -> account.pending() == 0);
      accounts.forEach((id, account) -> expected.put(id, account.clearsAt()));
      assertEquals(expected, snapshot.timers(node));
    }
    return true;
  }
}
