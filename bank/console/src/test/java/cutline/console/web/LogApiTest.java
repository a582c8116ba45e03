package cutline.console.web;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.console.log.WatchedLog;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import cutline.trace.EventJson;
import cutline.trace.EventLogReader;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogApiTest {

  @Test
  void everyStateOfALogAddsUp() {
    try (TestConsole console = TestConsole.launched(TestLogs.replay())) {
      for (int seq = 0; seq <= 13; seq++) {
        var state = console.json("/api/state?at=" + seq);
        assertThat(state.get("seq").longValue()).isEqualTo(seq);
        assertThat(state.get("total").longValue()).isEqualTo(2_000);
      }
      assertThat(console.get("/api/state?at=4").body())
          .contains("\"states\":{\"A\":\"up\",\"B\":\"recording\"}")
          .contains("\"open\":[{\"from\":\"A\",\"count\":1,\"sum\":40}]")
          .contains("\"markers\":[{\"from\":\"B\",\"to\":\"A\",\"snapshot\":\"B.1.1\"");
      assertThat(console.get("/api/state?at=1").body())
          .contains(
              "\"inFlight\":[{\"from\":\"A\",\"to\":\"B\",\"amounts\":[40],\"ids\":[\"m1\"],\"sentAt\":[10],\"sent\":[1]}]");
      assertThat(console.get("/api/state?at=14").statusCode()).isEqualTo(409);
      assertThat(console.json("/api/state?at=-1").get("seq").longValue()).isEqualTo(12);
      assertThat(console.get("/api/state?at=x").statusCode()).isEqualTo(400);
      assertThat(console.get("/api/state?log=s99").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void pastEventsCanBeRead() {
    WatchedLog log = TestLogs.replay();
    try (TestConsole console = TestConsole.launched(log)) {
      String line = EventJson.text(log.between(3, 3).getFirst());
      assertThat(console.get("/api/log?after=2&limit=1").body())
          .endsWith("\"first\":1,\"last\":13,\"brokenOff\":false,\"events\":[" + line + "]}");
      assertThat(console.get("/api/log?after=0&types=record,complete").body())
          .contains("\"seq\":2,", "\"seq\":12,")
          .doesNotContain("\"seq\":1,");
      assertThat(console.get("/api/log?limit=3000").statusCode()).isEqualTo(400);
    }
  }

  @Test
  void aSnapshotHasAllItsDetails() {
    try (TestConsole console = TestConsole.launched(TestLogs.replay())) {
      String snapshots = console.get("/api/snapshots").body();
      assertThat(snapshots)
          .startsWith("[{\"schema\":\"cutline.snapshot/1\",\"id\":\"B.1.1\",\"initiator\":\"B\"")
          .contains("\"status\":\"COMPLETE\",\"reason\":null")
          .contains("\"channels\":[{\"from\":\"A\",\"to\":\"B\",\"amounts\":[40]}]")
          .contains("\"total\":2000", "\"expected\":2000", "\"consistent\":true", "\"markers\":2")
          .contains("\"durationMicros\":31")
          .contains("\"slowest\":\"B\"")
          .contains("\"crossing\":[{\"from\":\"A\",\"to\":\"B\",\"message\":\"m1\",\"amount\":40}]")
          .contains("\"violations\":[]");
      assertThat(console.get("/api/snapshots?id=B.1.1").body()).isEqualTo(snapshots);
      assertThat(console.get("/api/snapshots?id=x").statusCode()).isEqualTo(404);
    }
  }

  /**
   * The naive sum asks A for its balance while A's $40 is in flight, and asks B after the money has
   * arrived.
   */
  @Test
  void aNaiveSumCanBeRightByLuck() {
    try (TestConsole console = TestConsole.launched(TestLogs.replay())) {
      assertThat(console.get("/api/snapshots").body())
          .contains(
              "\"naive\":{\"asked\":[{\"process\":\"A\",\"at\":20,\"seq\":1,\"balance\":960},"
                  + "{\"process\":\"B\",\"at\":41,\"seq\":4,\"balance\":1040}],\"sum\":2000,\"difference\":0,");
    }
  }

  @Test
  void aCutCanBeStraightened() {
    try (TestConsole console = TestConsole.launched(TestLogs.replay())) {
      var diagram = console.json("/api/diagram?around=B.1.1&straight=B.1.1");
      var straight = diagram.get("straight");
      assertThat(straight.get("possible").toString()).contains("true");
      long column = straight.get("column").longValue();
      int records = 0;
      for (var event : diagram.get("events")) {
        long seq = event.get("seq").longValue();
        if (seq == 2 || seq == 6) {
          records++;
          assertThat(event.get("column").longValue()).isEqualTo(column);
        }
      }
      assertThat(records).isEqualTo(2);
      assertThat(console.get("/api/diagram").body())
          .contains("\"straight\":null")
          .contains("\"forward\":[\"B.1.1\"],\"backward\":[],\"recorded\":[\"B.1.1\"]")
          .contains("\"snapshot\":\"B.1.1\",\"status\":\"CONSISTENT\"");
      assertThat(console.get("/api/diagram?around=x").statusCode()).isEqualTo(404);
      assertThat(console.get("/api/diagram?straight=x").statusCode()).isEqualTo(404);
    }
  }

  /** Otherwise, a snapshot that waited for a dead branch would get a false cut. */
  @ParameterizedTest
  @CsvSource({"4000, 8002", "5000, 0"})
  void aCutIsDrawnWholeOrNotAtAll(int transfers, int drawn) {
    WatchedLog log = TestLogs.live("A", "B");
    Collector collector = TestLogs.into(log);
    TestLogs.observe(collector, "A", 1, new EventDetails.RecordState("A.1.1", 1_000L));
    for (int i = 0; i < transfers; i++) {
      TestLogs.observe(collector, "B", i, new EventDetails.Send("A", "m" + i, 1, null));
      TestLogs.observe(
          collector, "A", i, new EventDetails.Receive("B", "m" + i, 1, null, List.of()));
    }
    TestLogs.observe(collector, "B", transfers, new EventDetails.RecordState("A.1.1", 1_000L));
    try (TestConsole console = TestConsole.launched(log)) {
      var diagram = console.json("/api/diagram?around=A.1.1");
      assertThat(diagram.get("events")).hasSize(drawn);
      assertThat(diagram.get("cuts")).hasSize(drawn == 0 ? 0 : 1);
    }
  }

  @Test
  void aCutThatLacksABranchCanNotBeStraightened() {
    WatchedLog log = TestLogs.live("A", "B");
    Collector collector = TestLogs.into(log);
    TestLogs.observe(collector, "A", 1, new EventDetails.RecordState("A.1.1", 1_000L));
    TestLogs.observe(collector, "A", 2, new EventDetails.Abort("A.1.1", "no report from B"));
    TestLogs.observe(collector, "B", 3, new EventDetails.RecordState("A.1.1", 1_000L));
    try (TestConsole console = TestConsole.launched(log)) {
      assertThat(console.get("/api/diagram?around=A.1.1").body()).contains("\"records\":{\"A\":1}");
      assertThat(console.get("/api/diagram?around=A.1.1&straight=A.1.1").statusCode())
          .isEqualTo(404);
    }
  }

  @Test
  void everyExportIsValid() throws Exception {
    try (TestConsole console = TestConsole.launched(TestLogs.replay())) {
      String lines = console.get("/api/export?format=ndjson").body();
      assertThat(
              EventLogReader.read(
                      "export", new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)))
                  .events())
          .hasSize(13);
      assertThat(console.get("/api/export?format=shiviz").body()).contains("(?<event>");
      assertThat(console.get("/api/export?format=exe").statusCode()).isEqualTo(400);
    }
  }

  @Test
  void hostileNamesAreEscaped() {
    String name = "<img\u00a0src=x\"onerror='alert(1)'>";
    WatchedLog log = TestLogs.live(name, "B");
    Collector collector = TestLogs.into(log);
    TestLogs.observe(collector, name, 1, new EventDetails.Send("B", "</script>", 7, 993L));
    try (TestConsole console = TestConsole.launched(log)) {
      assertThat(console.json("/api/state").get("processes").get(0).stringValue()).isEqualTo(name);
      assertThat(console.get("/api/state").headers().firstValue("Content-Type"))
          .contains("application/json");
    }
  }
}
