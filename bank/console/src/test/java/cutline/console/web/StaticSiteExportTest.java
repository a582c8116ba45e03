package cutline.console.web;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.console.log.WatchedLog;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import cutline.trace.EventLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("long")
class StaticSiteExportTest {

  /** More than a live log keeps. */
  private static final int SNAPSHOTS = 1_001;

  @Test
  void aSiteHasEverySnapshot(@TempDir Path directory) throws IOException {
    WatchedLog log = TestLogs.live("A");
    Collector collector = TestLogs.into(log);
    for (int i = 1; i <= SNAPSHOTS; i++) {
      TestLogs.observe(collector, "A", i, new EventDetails.RecordState("A.1." + i, 1_000L));
      TestLogs.observe(collector, "A", i, new EventDetails.Complete("A.1." + i));
    }
    StaticSiteExport.write(
        directory, "a log", new EventLog(log.shape().header(), log.between(1, log.last())));
    String script = Files.readString(directory.resolve("data/main.js"));
    JsonNode main =
        TestConsole.JSON
            .readTree(script.substring(script.indexOf('{'), script.lastIndexOf(';')))
            .get("main");
    assertThat(main.get("snapshots")).hasSize(SNAPSHOTS);
    assertThat(List.copyOf(main.get("diagrams").propertyNames())).contains("A.1.1/", "A.1.1/A.1.1");
  }
}
