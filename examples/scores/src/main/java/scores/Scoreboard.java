package scores;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;

/** Reports the results of games, and adds up those that it receives. See scores.proto. */
public final class Scoreboard implements Application<Totals, Result> {

  public static final Codec<Totals, Result> CODEC = Codec.protobuf(Totals.class, Result.class);

  private Totals totals = Totals.getDefaultInstance();

  public void report(String to, String player, int points, Context<Result> context) {
    totals = totals.toBuilder().setPointsReported(totals.getPointsReported() + points).build();
    context.send(to, Result.newBuilder().setPlayer(player).setPoints(points).build());
  }

  @Override
  public void deliver(String from, Result result, Context<Result> context) {
    var players = context.keyedState("players", Player.class);
    Player before = players.getOrDefault(result.getPlayer(), Player.getDefaultInstance());
    // Unlike newBuilder(), toBuilder() keeps the fields that a later version may have added.
    players.put(
        result.getPlayer(),
        before.toBuilder()
            .setGames(before.getGames() + 1)
            .setPoints(before.getPoints() + result.getPoints())
            .build());
  }

  @Override
  public Totals capture() {
    return totals;
  }

  @Override
  public void restore(Totals state) {
    totals = state;
  }
}
