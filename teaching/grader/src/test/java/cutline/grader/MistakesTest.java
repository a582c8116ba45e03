package cutline.grader;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.judge.Grade;
import cutline.grader.judge.Results;
import cutline.grader.traffic.Round;
import cutline.testing.Prerequisite;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Grades banks that each make one mistake, and banks that make none. {@code -Dcutline.grade.runs}
 * says how often, and {@code -Dcutline.grade.only} selects banks with a regular expression.
 */
@Tag("long")
class MistakesTest {

  /**
   * A program, its variant, each round's outcome, and a pattern for the report. P is passed, F is
   * failed, N is not judged, a dot is any outcome, and a dash is a round that isn't run.
   */
  private static final String VERDICTS =
      """
      bank.py deaf,hangup,reconnect FFFFF passed: branch accepts no connections$
      bank.py right PPPPP passed$
      bank.py chop P---- passed$
      bank.py percent,lost -F--- passed: money in flight not recorded$
      bank.py serial,reconnect,hangup,timer PPPPP passed$
      bank.py json NNNNN can't be graded
      bank.py swap,list,ordered PFFFF passed: money in the wrong channel$
      bank.py swap,list -P--- --ordered-channels
      bank.py inflate FFFFF passed: controller prints wrong numbers$
      bank.py typo FFFFF branch1 . NameError
      bank.py tags FFFFF 2 entries for 1 channel
      java none PPPPP passed$
      java does-not-confirm --F-- marker can overtake money
      java sends-with-lock -F--- marker missing
      pairs.py none PPPPP passed$
      pairs.py ends -P--- passed$
      pairs.py does-not-wait -PPPP passed$
      pairs.py crashes F---- no more snapshots
      pairs.py recv-is-a-message -..F- messages not read one by one
      pairs.py zero-is-unrecorded -F--- marker repeated
      pairs.py no-lock ----F ✗ branch
      pairs.py sends-before-subtracting -.... marker between sending and subtracting
      pairs.py delays-money-only -.... marker between subtracting and sending
      pairs.py needs-a-second-marker F---- snapshot never finished
      pairs.py expects-two-markers -F--- money in flight not recorded
      pairs.py init-overwrites ----F InitBranch overwrites money
      pairs.py returns-current-balance -F--- recorded balance changes
      pairs.py never-stops-recording -F--- channel recorded too long
      pairs.py one-channel-per-address -F--- money in flight not recorded
      pairs.py no-recording -F--- money in flight not recorded
      pairs.py no-snapshot-id F---- its markers have no snapshot_id
      pairs.py one-list-for-all-channels -F--- controller prints wrong numbers
      pairs.py no-transfers F---- no transfers
      pairs.py polls FFNNN marker missing
      pairs.py buffers-after-name -..F- messages not read one by one
      pairs.py records-late -F--- money in flight not recorded
      pairs.py applies-later ----F money in flight not recorded
      """;

  /** Combinations and variations of the banks above. */
  private static final String VARIATIONS =
      """
      bank.py reconnect,seldom,slow PPFPP passed: marker can overtake money$
      bank.py reconnect,lost .FFFF : money in flight not recorded;.* marker can overtake money$
      bank.py suffix,reconnect PPFFP : marker can overtake money; messages not read one by one$
      bank.py onerecv,seldom PPPFP passed: messages not read one by one$
      bank.py reconnect,seldom PPFPP passed: marker can overtake money$
      bank.py timer PPPPP passed$
      bank.py even PPPPP passed$
      bank.py relative PPPPP passed$
      bank.py json,hangup NNNNN can't be graded
      bank.py fold .FFFF passed: recorded balance changes$
      bank.py fold,list .FFFF passed: recorded balance changes$
      bank.py quiet,lost .FFFF passed: money in flight not recorded$
      """;

  /** The banks mostly wait, so several can run at the same time. */
  private static final ExecutorService POOL = Executors.newFixedThreadPool(8);

  @TestFactory
  List<DynamicTest> everyBankGetsItsVerdict() {
    return tests(VERDICTS);
  }

  @Tag("endurance")
  @TestFactory
  List<DynamicTest> everyVariationGetsItsVerdict() {
    return tests(VARIATIONS);
  }

  private static List<DynamicTest> tests(String verdicts) {
    Prerequisite.program("python3", "python3");
    Pattern only = Pattern.compile(System.getProperty("cutline.grade.only", ""));
    String lines = verdicts.repeat(Integer.getInteger("cutline.grade.runs", 1));
    return lines.lines().filter(only.asPredicate()).map(MistakesTest::test).toList();
  }

  private static DynamicTest test(String line) {
    String[] words = line.split(" ", 4);
    String program =
        words[0].equals("java")
            ? "'%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' %s"
                .formatted(
                    System.getProperty("java.home"),
                    System.getProperty("java.class.path"),
                    Bank.class.getName())
            : "python3 src/test/resources/" + words[0];
    String command = "exec " + program + " " + words[1];
    List<Round> rounds =
        IntStream.range(0, words[2].length())
            .filter(index -> words[2].charAt(index) != '-')
            .mapToObj(List.of(Round.values())::get)
            .toList();
    Settings settings =
        new Settings(
            command + " branch {name} {port} {interval}",
            command + " controller {total} {file}",
            rounds,
            Duration.ofMinutes(1),
            words[1].endsWith("ordered"));
    Future<Results> results = POOL.submit(() -> new Grader(settings).grade((_, _) -> {}));
    return DynamicTest.dynamicTest(
        words[0] + " " + words[1],
        () -> {
          Grade grade = results.get().grade();
          String report = String.join("\n", new Report(grade).lines());
          String outcomes =
              grade.rounds().stream()
                  .map(row -> row.outcome().name().substring(0, 1))
                  .collect(Collectors.joining());
          assertThat(outcomes).as("%s%n%s", line, report).matches(words[2].replace("-", ""));
          assertThat(report).as(line).containsPattern(words[3]);
          assertThat(results.get().picture().log()).isNotNull();
        });
  }

  @AfterAll
  static void close() {
    POOL.shutdownNow();
  }
}
