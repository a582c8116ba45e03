package scores;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cutline.api.GlobalSnapshot;
import cutline.testkit.Scenario;
import cutline.testkit.Summary;
import cutline.testkit.TestSystem;
import org.junit.jupiter.api.Test;

class ScoreboardTest {

  @Test
  void noPointIsLostDespiteFaults() {
    Summary summary = TestSystem.explore(Scoreboard.CODEC, 1, 20, ScoreboardTest::scenario);
    assertTrue(summary.crashes() > 0 && summary.snapshotsWithMessages() > 0, summary::toString);
  }

  @Test
  void emptyNewsStaysInFlight() {
    var system = new TestSystem<>(Scoreboard.CODEC);
    system.tolerateExceptions();
    var arena = system.add("arena", Scoreboard::new);
    system.add("league", Scoreboard::new);
    arena.run((board, context) -> context.send("league", News.getDefaultInstance()));
    system.deliver();
    assertEquals(1, arena.snapshot().inFlight().size());
  }

  private static void scenario(Scenario<Totals, News> scenario) {
    var arena = scenario.system().add("arena", Scoreboard::new);
    scenario.system().add("league", Scoreboard::new);
    scenario.workload(
        10, game -> arena.run((board, context) -> board.report("league", "Ann", game, context)));
    scenario.always(
        "no point is lost or invented",
        snapshot -> points(snapshot) == snapshot.states().get("arena").getPointsReported());
  }

  private static long points(GlobalSnapshot<Totals, News> snapshot) {
    var players = snapshot.keyedState("league", "players", Player.class).values();
    return players.stream().mapToLong(Player::getPoints).sum()
        + snapshot.inFlight().stream().mapToLong(each -> each.message().getResult().getPoints()).sum();
  }
}
