package scores;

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

  private static void scenario(Scenario<Totals, Result> scenario) {
    var arena = scenario.system().add("arena", Scoreboard::new);
    scenario.system().add("league", Scoreboard::new);
    scenario.workload(
        10, game -> arena.run((board, context) -> board.report("league", "Ann", game, context)));
    scenario.always(
        "no point is lost or invented",
        snapshot -> points(snapshot) == snapshot.states().get("arena").getPointsReported());
  }

  private static long points(GlobalSnapshot<Totals, Result> snapshot) {
    var players = snapshot.keyedState("league", "players", Player.class).values();
    return players.stream().mapToLong(Player::getPoints).sum()
        + snapshot.inFlight().stream().mapToLong(each -> each.message().getPoints()).sum();
  }
}
