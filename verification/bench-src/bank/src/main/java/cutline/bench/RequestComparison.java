package cutline.bench;

import cutline.servers.PostgresCluster;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Measures a {@link LibraryShop}, beside the same shop in DBOS Transact, on one PostgreSQL. */
final class RequestComparison {

  private static final int WARM_UP_ROUNDS = 15;
  private static final List<String> NAMES = List.of("cutline", "dbos");

  private RequestComparison() {}

  static void measure(Setting setting) throws Exception {
    try (PostgresCluster server = StoreComparison.startServer(setting)) {
      Child own = new Child(LibraryShop.class, StoreComparison.newDatabase(server, "cutline"));
      besideDbos(setting, "requests", server, own);
    }
  }

  /** Compares a shop with DBOS, if that has been built, and then closes it. */
  static void besideDbos(Setting setting, String name, PostgresCluster server, Child own)
      throws Exception {
    List<Child> shops = new ArrayList<>(List.of(own));
    try {
      Path dbos = PeerJar.find("dbos");
      if (dbos != null) {
        shops.add(
            new Child(
                System.getProperty("java.class.path") + File.pathSeparator + dbos,
                "cutline.peers.dbos.DbosShop",
                StoreComparison.newDatabase(server, "dbos")));
      }
      compare(setting, name, shops);
    } finally {
      shops.forEach(Child::close);
    }
  }

  private static void compare(Setting setting, String name, List<Child> shops) throws Exception {
    for (int round = 0; round < WARM_UP_ROUNDS; round++) {
      for (Child shop : shops) {
        var _ = shop.ask("many");
      }
    }
    for (String clients : List.of("many", "one")) {
      List<Rounds> delays = new ArrayList<>();
      List<Callable<Double>> sides = new ArrayList<>();
      for (Child shop : shops) {
        List<Double> micros = new ArrayList<>();
        delays.add(new Rounds(micros));
        sides.add(() -> {
          double rate = shop.ask(clients);
          micros.add(shop.ask("delay") / 1e3);
          return rate;
        });
      }
      print(
          setting,
          name + "." + clients + ".rate",
          Rounds.alternate(setting.each().toSeconds(), sides),
          "1/s");
      print(setting, name + "." + clients + ".delay", delays, "us");
    }
    for (Child shop : shops) {
      var _ = shop.ask("check");
    }
  }

  /** Prints each side's figure, and then Cutline's divided by that of DBOS. */
  private static void print(Setting setting, String what, List<Rounds> sides, String unit) {
    for (int i = 0; i < sides.size(); i++) {
      setting.figures().print(what + "." + NAMES.get(i), sides.get(i), unit);
    }
    if (sides.size() > 1) {
      setting.figures().print(what + ".ratio", sides.get(0).dividedBy(sides.get(1)), "ratio");
    }
  }
}
