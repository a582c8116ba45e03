package cutline.console.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.console.log.Notice;
import cutline.console.log.WatchedLog;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class StreamsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final WatchedLog log = TestLogs.live("A", "B");
  private final Collector collector = TestLogs.into(log);
  private final AccessKeys keys = new AccessKeys();
  private TestConsole console = new TestConsole(log, keys);
  private int sent;

  StreamsTest() {
    console.open(console.launchLink());
  }

  @AfterEach
  void close() {
    console.close();
  }

  private record ServerEvent(String event, String id, JsonNode data) {}

  private static final class Listening implements AutoCloseable {
    private final BufferedReader lines;

    Listening(HttpResponse<InputStream> stream) {
      assertThat(stream.statusCode()).isEqualTo(200);
      lines = new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8));
    }

    ServerEvent next() {
      try {
        String event = "";
        String id = "";
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          if (line.startsWith("event: ")) {
            event = line.substring(7);
          } else if (line.startsWith("id: ")) {
            id = line.substring(4);
          } else if (line.startsWith("data: ") && !event.equals("alive")) {
            return new ServerEvent(event, id, TestConsole.JSON.readTree(line.substring(6)));
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      throw new AssertionError("the stream has ended");
    }

    @Override
    public void close() {
      try {
        lines.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private Listening listen(String query, String... headers) {
    return new Listening(
        console.send(
            console.request("/api/events?" + query, headers).header("Accept", "text/event-stream"),
            HttpResponse.BodyHandlers.ofInputStream()));
  }

  private void transfers(int count) {
    for (int transfer = 0; transfer < count; transfer++) {
      sent++;
      TestLogs.observe(collector, "A", sent, new EventDetails.Send("B", "m" + sent, 1, null));
    }
  }

  private static long number(JsonNode object, String name) {
    return object.get(name).longValue();
  }

  @Test
  void batchesContainEveryEventOnce() throws Exception {
    try (Listening stream = listen("after=0")) {
      Thread traffic =
          Thread.ofVirtual()
              .start(() -> {
                for (int burst = 0; burst < 50; burst++) {
                  transfers(20);
                }
              });
      List<Long> seqs = new ArrayList<>();
      long after = 0;
      while (after < 1_000) {
        ServerEvent batch = stream.next();
        assertThat(batch.event()).isEqualTo("batch");
        assertThat(number(batch.data(), "after")).isEqualTo(after);
        after = number(batch.data(), "seq");
        assertThat(batch.id()).endsWith("/" + after);
        if (!batch.data().has("state")) {
          for (var event : batch.data().get("events")) {
            seqs.add(number(event, "seq"));
          }
        }
      }
      assertThat(seqs).doesNotHaveDuplicates().isSorted();
      traffic.join();
    }
  }

  @Test
  void aStateReplacesManyTransfersButNotMarkers() {
    transfers(500);
    TestLogs.observe(collector, "A", 600, new EventDetails.RecordState("A.1.1", 500L));
    TestLogs.observe(collector, "A", 600, new EventDetails.MarkerSend("B", "k1", "A.1.1"));
    try (Listening stream = listen("after=0")) {
      JsonNode batch = stream.next().data();
      JsonNode state = batch.get("state");
      assertThat(number(state, "seq")).isEqualTo(number(batch, "seq"));
      assertThat(number(state, "total")).isEqualTo(2_000);
      assertThat(number(state, "inFlightTotal")).isEqualTo(500);
      assertThat(batch.get("events")).hasSize(2);
    }
  }

  @Test
  void aReconnectResumesAfterTheLastId() {
    transfers(3);
    String id;
    try (Listening stream = listen("after=1")) {
      ServerEvent batch = stream.next();
      assertThat(number(batch.data(), "seq")).isEqualTo(3);
      id = batch.id();
    }
    transfers(2);
    try (Listening stream = listen("after=1", "Last-Event-ID", id)) {
      ServerEvent batch = stream.next();
      assertThat(number(batch.data(), "after")).isEqualTo(3);
      assertThat(number(batch.data(), "seq")).isEqualTo(5);
    }
  }

  @Test
  void aRestartedServerTellsPagesToResync() {
    transfers(3);
    String id;
    try (Listening stream = listen("after=0")) {
      id = stream.next().id();
    }
    String key = console.key;
    console.close();
    console = new TestConsole(log, keys);
    console.key = key;
    try (Listening stream = listen("after=0", "Last-Event-ID", id)) {
      ServerEvent resync = stream.next();
      assertThat(resync.event()).isEqualTo("resync");
      assertThat(number(resync.data(), "last")).isEqualTo(3);
    }
  }

  @Test
  void positionsOutsideTheLogLeadToAResync() {
    transfers(WatchedLog.MAX_EVENTS + 5_000);
    try (Listening stream = listen("after=1")) {
      assertThat(stream.next().event()).isEqualTo("resync");
    }
    try (Listening stream = listen("after=" + (log.last() + 1))) {
      assertThat(stream.next().event()).isEqualTo("resync");
    }
    assertThat(log.first()).isGreaterThan(1);
  }

  @Test
  void decisionsAndNoticesAreSent() {
    try (Listening stream = listen("after=0")) {
      log.notice(Notice.of("C has ended"));
      assertThat(stream.next().event()).isEqualTo("notice");
      TestLogs.withSnapshot()
          .events()
          .forEach(
              event -> TestLogs.observe(collector, event.process(), event.at(), event.details()));
      List<String> names = new ArrayList<>();
      while (!names.contains("snapshot")) {
        names.add(stream.next().event());
      }
      assertThat(names.getFirst()).isEqualTo("batch");
    }
  }

  @Test
  void theNumberOfStreamsIsLimited() {
    List<Listening> streams = new ArrayList<>();
    try {
      for (int stream = 0; stream < Streams.MAX_STREAMS; stream++) {
        streams.add(listen("after=0"));
      }
      await()
          .atMost(TIMEOUT)
          .until(() ->
              console.get("/api/events?after=0", "Accept", "text/event-stream").statusCode()
                  == 429);
    } finally {
      streams.forEach(Listening::close);
    }
  }

  @Test
  void someStreamsAreReservedForUsersWithControl() {
    String owner = console.key;
    console.open(console.guestLink());
    List<Listening> streams = new ArrayList<>();
    try {
      for (int stream = 0; stream < Streams.MAX_GUEST_STREAMS; stream++) {
        streams.add(listen("after=0"));
      }
      assertThat(console.get("/api/events?after=0", "Accept", "text/event-stream").statusCode())
          .isEqualTo(429);
      console.key = owner;
      streams.add(listen("after=0"));
    } finally {
      streams.forEach(Listening::close);
    }
  }

  @Test
  @Tag("long")
  void clientsThatStopReadingAreDropped() throws IOException {
    try (Socket deaf = new Socket()) {
      deaf.setReceiveBufferSize(4_096);
      deaf.connect(
          new java.net.InetSocketAddress(InetAddress.getLoopbackAddress(), console.web.port()));
      deaf.getOutputStream()
          .write(
              "GET /api/events?after=0 HTTP/1.1\r\nHost: 127.0.0.1:%d\r\nAuthorization: Bearer %s\r\nAccept: text/event-stream\r\n\r\n"
                  .formatted(console.web.port(), console.key)
                  .getBytes(StandardCharsets.US_ASCII));
      await().atMost(TIMEOUT).until(() -> console.web.streams.open() == 1);
      // Fill the connection with markers. Transfers wouldn't fill it, because the server summarizes
      // them.
      Thread markers =
          Thread.ofVirtual()
              .start(() -> {
                for (int marker = 0; marker < 60_000; marker++) {
                  TestLogs.observe(
                      collector,
                      "A",
                      1_000_000,
                      new EventDetails.MarkerSend("B", "k" + marker, "A.1." + (1 + marker)));
                }
              });
      await().atMost(TIMEOUT).until(() -> console.web.streams.open() == 0);
      markers.join();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void invalidRequestsAreRefused() {
    String[] accept = {"Accept", "text/event-stream"};
    assertThat(console.get("/api/events?log=s1", accept).statusCode()).isEqualTo(404);
    assertThat(console.get("/api/events?after=x", accept).statusCode()).isEqualTo(400);
    assertThat(console.get("/api/events?after=1").statusCode()).isEqualTo(406);
  }
}
