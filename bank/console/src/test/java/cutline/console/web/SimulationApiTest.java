package cutline.console.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class SimulationApiTest {

  private final TestConsole console = TestConsole.launched(TestLogs.replay());

  @AfterEach
  void close() {
    console.close();
  }

  private HttpResponse<String> simulate(String body) {
    return console.post("/api/simulations", body);
  }

  @Test
  void lessonsAreListedAndCanBeRun() {
    assertThat(console.get("/api/lessons").body()).contains("{\"id\":\"in-flight\",\"title\":");
    HttpResponse<String> run = simulate("{\"lesson\":\"in-flight\"}");
    assertThat(run.statusCode()).isEqualTo(201);
    assertThat(run.body())
        .contains("\"log\":\"s1\"", "\"changed\":false", "\"ask\":", "\"right\":2")
        .contains("\"violations\":[]");
    assertThat(console.get("/api/state?log=s1").body())
        .contains("\"mode\":\"simulation\"", "\"total\":20", "\"expected\":20")
        .contains("\"channels\":[[\"A\",\"B\"],[\"B\",\"A\"]]");
    assertThat(console.get("/api/logs").body())
        .contains("\"id\":\"main\"", "\"id\":\"s1\"", "\"lesson\":\"in-flight\"");
  }

  @Test
  void aSimulationCanBeRunAgainWithChanges() {
    simulate("{\"lesson\":\"marker\"}");
    HttpResponse<String> lost =
        simulate("{\"log\":\"s1\",\"changes\":[{\"message\":\"m1\",\"do\":\"drop\"}]}");
    assertThat(lost.statusCode()).isEqualTo(201);
    assertThat(lost.body()).contains("What if the $2 from A to B had been lost?", "is aborted");
    assertThat(console.get("/api/logs").body())
        .containsPattern("\"id\":\"s1\"[^}]*\"forks\":\\[\"seed\",\"changes\"]")
        .containsPattern("\"id\":\"s2\"[^}]*\"do\":\"drop\"[^}]*}],\"forks\":\\[\"seed\"]");
    HttpResponse<String> late =
        simulate(
            "{\"log\":\"s1\",\"changes\":[{\"message\":\"m2\",\"do\":\"delay\",\"ticks\":9}]}");
    assertThat(late.body()).contains("That makes $20, which is exact.");
    assertThat(simulate("{\"log\":\"s1\",\"seed\":9}").statusCode()).isEqualTo(201);
  }

  @Test
  void violationsNameTheMessageThatBreaksTheTotal() {
    HttpResponse<String> run = simulate("{\"lesson\":\"fifo\"}");
    assertThat(run.body())
        .contains("B missed $4: A sent it before its own cut, B received it after its own cut (m1)")
        .contains("\"from\":\"A\",\"to\":\"B\",\"message\":\"m1\"");
    assertThat(console.get("/api/snapshots?log=s1").body()).contains("\"consistent\":false");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "null",
        "{\"lesson\":\"in-flight\",\"changes\":[null]}",
        "{\"log\":\"main\"}",
        "{\"lesson\":\"in-flight\",\"seed\":1.5}",
        "{\"lesson\":\"in-flight\",\"changes\":{}}",
        "{\"lesson\":\"in-flight\",\"changes\":[{\"message\":\"m1\"}]}",
        "{\"lesson\":\"in-flight\",\"changes\":[{\"message\":\"m1\",\"do\":\"delay\",\"ticks\":0}]}",
        "{\"lesson\":\"crash\",\"changes\":[{\"message\":\"1\",\"do\":\"drop\"}]}",
        "{\"lesson\":\"in-flight\",\"what\":1}",
      })
  void malformedRequestsAreRefused(String body) {
    HttpResponse<String> answer = simulate(body);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(400);
  }

  @Test
  void onlyTheLatestSimulationsAreKept() {
    for (int run = 0; run < WatchedLogs.MAX_SIMULATIONS + 1; run++) {
      simulate("{\"lesson\":\"in-flight\"}");
    }
    assertThat(console.get("/api/state?log=s1").statusCode()).isEqualTo(404);
    assertThat(console.get("/api/state?log=s2").statusCode()).isEqualTo(200);
    assertThat(simulate("{\"lesson\":\"nothing\"}").statusCode()).isEqualTo(404);
  }

  @Test
  void guestsMayRunSimulations() {
    console.key = "";
    console.open(console.guestLink());
    assertThat(simulate("{\"lesson\":\"in-flight\"}").statusCode()).isEqualTo(201);
  }
}
