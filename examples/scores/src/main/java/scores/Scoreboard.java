package scores;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;

/** Reports the results of games, and adds up those that it receives. See scores.proto. */
public final class Scoreboard implements Application<Totals, News> {

  public static final Codec<Totals, News> CODEC = Codec.protobuf(Totals.class, News.class);

  private Totals totals = Totals.getDefaultInstance();

  public void report(String to, String player, int points, Context<News> context) {
    totals = totals.toBuilder().setPointsReported(totals.getPointsReported() + points).build();
    Result result = Result.newBuilder().setPlayer(player).setPoints(points).build();
    context.send(to, News.newBuilder().setResult(result).build());
  }

  @Override
  public void deliver(String from, News news, Context<News> context) {
    switch (news.getKindCase()) {
      case RESULT -> add(news.getResult(), context);
      // A kind that only a later version knows never gets here: it waits for that version.
      case KIND_NOT_SET -> throw new IllegalStateException("empty news from " + from);
    }
  }

  private static void add(Result result, Context<News> context) {
    var players = context.keyedState("players", Player.class);
    Player before = players.getOrDefault(result.getPlayer(), Player.getDefaultInstance());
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
