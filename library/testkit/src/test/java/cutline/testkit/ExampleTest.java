package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs examples/orders as it is, and with mistakes. Also checks the guide that is based on it. */
@Tag("long")
class ExampleTest {

  private static final Path GUIDE = Path.of("../../docs/use/test-kit.md");
  private static final String[] COUNTER = {
    "key, new Charge(key, card)", "\"charge-\" + orders(context).size(), new Charge(key, card)"
  };

  @TempDir private Path directory;

  private Example example(String... replacements) throws IOException {
    return Example.compile("orders", directory, replacements);
  }

  @Test
  void theExampleIsRight() throws Exception {
    Example example = example();
    example.test("anOrderIsPaidOnce");
    example.test("aLateChargeIsRefunded");
    example.test("aRestoreListsTheChargeThatItForgets");
    example.test("aSettledChargeIsRefundedAndItsLateRepeatIsCanceled");
    Summary summary = example.explore(1, 200);
    assertThat(
            List.of(
                summary.crashes(),
                summary.cuts(),
                summary.pauses(),
                summary.stalls(),
                summary.timers(),
                summary.restores(),
                summary.snapshotsWithMessages()))
        .allMatch(count -> count > 5);
  }

  @Test
  @Tag("endurance")
  void theExamplePasses2000Seeds() throws Exception {
    assertThat(example().explore(1, 2_000).seeds()).isEqualTo(2_000);
  }

  /** Returns the failure's text, after checking that its advice repeats the failure. */
  private String failure(String... mistake) throws Exception {
    Example example = example(mistake);
    example.test("anOrderIsPaidOnce");
    String text = Stories.repeatable(example.codec(), example.scenario());
    assertThat(Stories.steps(text)).hasSizeLessThanOrEqualTo(30);
    return text;
  }

  @Test
  void aMissingRefundIsFound() throws Exception {
    assertThat(
            failure("new Refund(key, orders(context).get(key).card())", "new Refund(\"\", \"\")"))
        .contains("\"every charge is paid, refunded or listed as forgotten\" is broken at the end");
  }

  @Test
  void aProviderThatIgnoresTheIdIsFoundWithoutARestore() throws Exception {
    assertThat(
            failure(
                "done.putIfAbsent(id,",
                "done.put(id + done.size(),",
                "scenario.includeRestores();",
                ""))
        .contains("\"nobody is charged twice\" is broken");
  }

  @Test
  void aFieldThatIsNotCapturedIsFound() throws Exception {
    assertThat(failure("free = state;", "", "scenario.includeRestores();", ""))
        .contains("stock restarts with the state 8");
  }

  @Test
  void keysFromACounterAreFoundAsTheGuideShows() throws Exception {
    String text = failure(COUNTER);
    assertThat(text).containsSubsequence(blocks("text").flatMap(ExampleTest::parts).toList());
  }

  @Test
  void theGuidesCodeIsTheExamples() throws Exception {
    StringBuilder all = new StringBuilder();
    for (Path source : Example.sources("orders", "shards")) {
      all.append(Files.readString(source).replaceAll("\\s+", " "));
    }
    assertThat(blocks("java").flatMap(ExampleTest::parts))
        .hasSizeGreaterThan(3)
        .allSatisfy(part -> assertThat(all).contains(part.replaceAll("\\s+", " ")));
  }

  private static Stream<String> blocks(String language) throws IOException {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(Files.readString(GUIDE))
        .results()
        .map(block -> block.group(1));
  }

  /** The guide marks what it leaves out with an ellipsis. */
  private static Stream<String> parts(String block) {
    return Stream.of(block.split("…", -1)).map(String::strip).filter(part -> !part.isEmpty());
  }

  /** Prints the steps, and repeats a failed run, in another JVM. */
  public static void main(String[] arguments) throws Exception {
    Example example = new Example("orders", Path.of(arguments[0]));
    System.out.print(example.steps() + example.failure(arguments[1]));
  }

  @Test
  void aSeedAndAShortenedRunGiveTheSameStepsInAnotherJvm() throws Exception {
    Example example = example(COUNTER);
    String steps = example.steps();
    assertThat(steps)
        .contains(
            "crashes", "is cut", "is paused", "held up", "has restored", "is lost", "is doubled");
    String failure = example.failure("");
    assertThat(failure).contains("has restored");
    Path output = directory.resolve("output");
    Process other =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                Sources.CLASS_PATH,
                ExampleTest.class.getName(),
                directory.toString(),
                Stories.argument(failure))
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .redirectOutput(output.toFile())
            .start();
    try {
      other.waitFor();
    } finally {
      other.destroyForcibly();
    }
    assertThat(output).hasContent(steps + Stories.withoutAdvice(failure));
  }
}
