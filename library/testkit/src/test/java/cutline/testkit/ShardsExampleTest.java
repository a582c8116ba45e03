package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs examples/shards as it is, and with mistakes. */
@Tag("long")
class ShardsExampleTest {

  @TempDir private Path directory;

  @Test
  @Tag("repeated")
  void theExampleIsRight() throws Exception {
    Example example = Example.compile("shards", directory);
    example.test("aNewNodeGetsItsShare");
    example.test("aPaymentFollowsItsAccount");
    example.test("aMovedTimerFiresOnceAndOnTime");
    List<String> moves = new ArrayList<>();
    Summary summary =
        example.explore(
            1,
            25L * Integer.getInteger("cutline.repeat", 1),
            scenario ->
                scenario.atEnd(
                    "",
                    _ -> {
                      scenario.system().steps().stream()
                          .filter(step -> step.contains("C receives"))
                          .forEach(moves::add);
                      return true;
                    }));
    assertThat(List.of(summary.crashes(), summary.cuts(), summary.snapshotsWithMessages()))
        .allMatch(count -> count > 5);
    assertThat(summary.restores()).isPositive();
    assertThat(moves)
        .anyMatch(step -> step.contains("receives Move") && step.contains("sets the timer"))
        .anyMatch(step -> step.contains("receives Payment"));
  }

  private String failure(String... mistake) throws Exception {
    Example example = Example.compile("shards", directory, mistake);
    example.test("aNewNodeGetsItsShare");
    String text = Stories.repeatable(example.codec(), example.scenario());
    assertThat(Stories.steps(text)).hasSizeLessThanOrEqualTo(40);
    return text;
  }

  @Test
  void aPaymentThatIsNotForwardedIsFound() throws Exception {
    assertThat(failure("context.send(moved(context).get(id), payment);", ""))
        .contains("\"the total is exact\" is broken", "C is added to the peers", "sends Move");
  }

  @Test
  void aTimerThatIsLeftBehindIsFound() throws Exception {
    assertThat(failure("context.cancelTimer(id);", ""))
        .contains("a timer was undone", "sends Move");
  }

  @Test
  void aTimerThatIsNotSetAgainIsFound() throws Exception {
    assertThat(failure("-> put(id, account, context);", "-> accounts(context).put(id, account);"))
        .contains("\"each timer is with its account\" is broken");
  }
}
