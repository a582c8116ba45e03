package cutline.testkit;

import cutline.api.GlobalSnapshot;
import cutline.api.Request;
import cutline.runtime.encoding.Untrusted;
import cutline.testkit.Choices.Choice;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Takes a {@link Scenario} through its phases for one seed, and checks its rules. */
final class Run<S, M> {

  private static final int MAX_SETTLING_ROUNDS = 10;
  private static final int MAX_SETTLING_TIMERS = 500;

  private final World<S, M> world;
  private final Scenario<S, M> scenario;
  private final Faults<S, M> faults;

  private Run(World<S, M> world) {
    this.world = world;
    this.scenario = new Scenario<>(new TestSystem<>(world));
    this.faults = new Faults<>(world, scenario, this::checkMeanwhile);
  }

  /** Makes a run in a new world, and leaves any failure there. */
  static <S, M> void make(World<S, M> world, Consumer<Scenario<S, M>> setUp) {
    try {
      new Run<>(world).run(setUp);
    } catch (Exception | AssertionError e) {
      var _ = world.fail("the test throws " + e, e);
    }
  }

  private void run(Consumer<Scenario<S, M>> setUp) {
    setUp.accept(scenario);
    if (scenario.always.isEmpty() && scenario.atEnd.isEmpty()) {
      throw world.fail("nothing is checked: add a rule with always or atEnd", null);
    }
    world.tally.hasWorkload |= scenario.requests > 0;
    world.tally.needsSnapshots |= !scenario.always.isEmpty();
    world.beginCall();
    world.faults = faults;
    Rollout<S, M> rollout = new Rollout<>(world, scenario, faults);
    for (int number = 0; number < scenario.requests; number++) {
      world.choices.beginRequest(number);
      rollout.continueTo(number);
      request(number);
    }
    rollout.continueTo(Integer.MAX_VALUE);
    // The faults continue, so that they can also hit what follows a timeout.
    settle();
    faults.end();
    world.log("end", "the faults have ended, and the system settles (see settleFor)");
    settle();
    GlobalSnapshot<S, M> last = world.nodes.firstEntry().getValue().snapshot();
    check(scenario.always, last, "in the last snapshot");
    check(scenario.atEnd, last, "at the end");
  }

  /**
   * Lets the settling time pass. The default grows if the program sets a longer timer meanwhile. It
   * is also repeated while few timers fire, which is cheap, and lets a chain of retries end.
   */
  private void settle() {
    long timers = world.tally.timers;
    for (int round = 0; round < MAX_SETTLING_ROUNDS; round++) {
      long time = settlingTime();
      pass(time);
      boolean isBusy = world.tally.timers - timers > MAX_SETTLING_TIMERS;
      if (scenario.settlingTime != null || (isBusy && settlingTime() == time)) {
        return;
      }
    }
  }

  private void request(int number) {
    pass(faults.gap());
    if (!world.choices.allows(new Choice(Choices.Kind.REQUEST, number))) {
      return;
    }
    world.random.setSeed(world.choices.numbers("the workload").nextLong());
    if (world.attempt("request " + number, () -> scenario.workload.accept(number))) {
      world.tally.requests++;
    } else {
      // Otherwise, one long outage would use up all requests.
      world.runUntil(
          () -> world.nodes.values().stream().allMatch(n -> n.latest == null || n.isRunning()),
          settlingTime());
    }
  }

  private long settlingTime() {
    return world.waits.settlingTime(scenario.settlingTime);
  }

  private void pass(long nanos) {
    world.advance(Duration.ofNanos(nanos));
  }

  private void checkMeanwhile(GlobalSnapshot<S, M> snapshot, long began) {
    world.tally.snapshots++;
    world.tally.snapshotsWithMessages += snapshot.inFlight().isEmpty() ? 0 : 1;
    check(scenario.always, snapshot, "in a snapshot that began at " + Steps.time(began));
  }

  private void check(List<Scenario.Rule<S, M>> rules, GlobalSnapshot<S, M> snapshot, String when) {
    for (Scenario.Rule<S, M> rule : rules) {
      Throwable thrown = null;
      try {
        if (rule.holds().test(snapshot)) {
          continue;
        }
      } catch (Exception | AssertionError e) {
        thrown = e;
      }
      String detail =
          thrown == null
              ? ""
              : ": " + (thrown instanceof AssertionError ? thrown.getMessage() : thrown);
      throw world.fail(
          "the rule " + rule.name(),
          "the rule \"%s\" is broken %s%s\nThe snapshot:%s"
              .formatted(rule.name(), when, detail, describe(snapshot)),
          thrown);
    }
  }

  private String describe(GlobalSnapshot<S, M> snapshot) {
    StringBuilder text = new StringBuilder();
    Consumer<String> line = each -> text.append("\n  ").append(Untrusted.line(each));
    snapshot
        .states()
        .forEach((name, state) -> {
          line.accept(name + " has the state " + Descriptions.text(state));
          world
              .node(name)
              .maps
              .forEach((map, type) -> {
                SortedMap<String, Object> values =
                    new TreeMap<>(snapshot.keyedState(name, map, type));
                values.replaceAll((key, value) -> Descriptions.text(value));
                line.accept("  " + map + ": " + values);
              });
          List<String> timers =
              snapshot.timers(name).entrySet().stream()
                  .map(timer ->
                      "'%s' at %s".formatted(timer.getKey(), world.describe(timer.getValue())))
                  .toList();
          if (!timers.isEmpty()) {
            line.accept("  timers: " + String.join(", ", timers));
          }
        });
    line.accept(
        "in flight: "
            + snapshot.inFlight().stream()
                .map(each ->
                    "%s from %s to %s"
                        .formatted(Descriptions.text(each.message()), each.from(), each.to()))
                .toList());
    for (Request<M> request : snapshot.unanswered()) {
      line.accept(
          "unanswered: %s from %s to %s"
              .formatted(
                  Descriptions.text(request.message()),
                  request.service() == null ? "the client '" + request.id() + "'" : request.node(),
                  Objects.requireNonNullElse(request.service(), request.node())));
    }
    return text.toString();
  }
}
