package cutline.console.web;

import cutline.console.log.WatchedLog;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The logs that the page can show: the main log, and the newest simulations that users have run.
 */
final class WatchedLogs {

  static final int MAX_SIMULATIONS = 32;

  record Entry(WatchedLog log, @Nullable Origin origin) {}

  private final Entry main;
  private final LinkedHashMap<String, Entry> simulations = new LinkedHashMap<>();

  WatchedLogs(WatchedLog main, @Nullable Origin origin) {
    this.main = new Entry(main, origin);
  }

  synchronized void add(WatchedLog simulation, Origin origin) {
    simulations.put(simulation.info().id(), new Entry(simulation, origin));
    if (simulations.size() > MAX_SIMULATIONS) {
      simulations.pollFirstEntry();
    }
  }

  WatchedLog of(Context request) {
    String id = request.queryParam("log");
    return get(id == null ? main.log().info().id() : id).log();
  }

  synchronized Entry get(String id) {
    Entry entry = id.equals(main.log().info().id()) ? main : simulations.get(id);
    if (entry == null) {
      throw new NotFoundResponse(
          "There is no such log. Only the last %d simulations are kept."
              .formatted(MAX_SIMULATIONS));
    }
    return entry;
  }

  synchronized List<Entry> all() {
    List<Entry> all = new ArrayList<>(List.of(main));
    all.addAll(simulations.values());
    return all;
  }
}
