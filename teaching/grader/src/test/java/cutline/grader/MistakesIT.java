package cutline.grader;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.judge.Grade;
import cutline.grader.judge.Outcome;
import cutline.grader.judge.Results;
import cutline.grader.traffic.Round;
import cutline.testing.Prerequisite;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Grades banks that each make one mistake, and banks that make none. {@code -Dcutline.grade.runs}
 * says how often, and {@code -Dcutline.grade.only} selects banks with a regular expression.
 */
@Tag("long")
class MistakesIT {

  /**
   * A bank, the rounds to run, the verdict, and a pattern for the report. The verdict names the
   * properties that the bank {@code fails}, that stay {@code unjudged}, and that {@code maybe}
   * pass. It must pass all others.
   */
  private static final String VERDICTS =
      """
      bank.py right | all | passes | 10 of 10 points$
      bank.py serial,reconnect,hangup,timer | all | passes | points$
      bank.py greeting,calm | late segments | fails framing | points: messages not read one by one$
      bank.py greeting,lost,three | late overtaking segments | fails channels markers framing | : money in flight not recorded; marker missing; messages not read one by one$
      bank.py serial,reconnect,hangup,timer,lost | late overtaking | fails channels | points: money in flight not recorded$
      bank.py timer,dawdle | pair undisturbed | fails completion | points: snapshot returned before it is complete$
      bank.py outgoing,lost,timer | late | fails channels | its messages call for
      bank.py tags,minus | late | fails output | points: not one amount for each channel$
      bank.py tags,minus,rotated | late | fails output | points: not one amount for each channel$
      bank.py ownpace,timer | load | passes | (?s)too little load.*2 of 2 points$
      bank.py timer,reconnect | overtaking | fails markers | marker can overtake money
      bank.py outgoing,lost,timer,reconnect | overtaking | maybe channels markers output | [✗?] markers are right
      bank.py deaf,hangup,reconnect | late | fails completion, unjudged channels output | : branch accepts no connections$
      bank.py chop | pair undisturbed | passes | points$
      bank.py percent,lost | late | fails channels | points: money in flight not recorded$
      bank.py json | all | unjudged completion channels markers framing conservation output | can't be graded
      bank.py swap,list,ordered | late | fails output, unjudged channels | : money in the wrong channel$
      bank.py swap,list | late | passes | --ordered-channels
      bank.py inflate | late | fails output | points: controller prints wrong numbers$
      bank.py typo | pair undisturbed | fails completion | branch1 . NameError
      java none | all | passes | points$
      java does-not-confirm | overtaking | fails markers, maybe channels conservation | marker can overtake money
      java sends-with-lock | late | fails markers, maybe completion channels output | marker missing
      pairs.py none | all | passes | points$
      pairs.py ends | late | passes | points$
      pairs.py does-not-wait | late overtaking | passes | points$
      pairs.py crashes | pair undisturbed | fails completion | no more snapshots
      pairs.py recv-is-a-message | late overtaking segments | fails framing | points: messages not read one by one$
      pairs.py zero-is-unrecorded | late | fails markers, maybe completion channels conservation output | marker repeated
      pairs.py no-lock | load | fails conservation, maybe channels markers output | balance doesn't match
      pairs.py sends-before-subtracting | load | fails markers, maybe channels conservation output | marker between sending and subtracting
      pairs.py delays-money-only | load | fails markers, maybe channels conservation output | marker between subtracting and sending
      pairs.py needs-a-second-marker | pair undisturbed | fails completion | snapshot never finished
      pairs.py expects-two-markers | late | fails channels | money in flight not recorded
      pairs.py init-overwrites | late | fails conservation, maybe channels output | InitBranch overwrites money
      pairs.py returns-current-balance | late | fails channels | recorded balance changes
      pairs.py never-stops-recording | late | fails channels | channel recorded too long
      pairs.py one-channel-per-address | late | fails channels | money in flight not recorded
      pairs.py no-recording | late | fails channels | money in flight not recorded
      pairs.py no-snapshot-id | pair undisturbed | fails markers, unjudged completion | its markers have no snapshot_id
      pairs.py one-list-for-all-channels | late | fails output | controller prints wrong numbers
      pairs.py no-transfers | pair undisturbed | fails completion | no transfers
      pairs.py polls | all | fails markers, unjudged completion channels framing conservation output | marker missing
      pairs.py buffers-after-name | late segments | fails framing | messages not read one by one
      pairs.py records-late | late | fails channels | money in flight not recorded
      pairs.py applies-later | load | fails channels, maybe markers conservation output | money in flight not recorded
      """;

  /** Races, combinations and variations of the banks above, in all rounds. */
  private static final String VARIATIONS =
      """
      bank.py unlocked | all | fails markers, maybe channels | : marker between subtracting and sending$
      bank.py percent,unlocked | all | fails channels, unjudged markers | 2 not judged: wrong sum$
      bank.py percent,unlocked,reconnect | all | fails markers, unjudged channels | 3 not judged
      bank.py endless,debits,ownpace,patient | all | fails markers, maybe channels framing conservation | [✗?] channels are recorded
      bank.py ownpace,timer | all | passes | 10 of 10 points$
      bank.py live | all | fails channels, maybe framing conservation | : recorded balance changes$
      bank.py unlocked,outgoing,lost,timer | all | fails markers, unjudged conservation, maybe channels framing | [23] of 10 points.*marker between subtracting and sending
      bank.py greeting,calm,lost,timer,ownpace,slow | late segments | fails channels, maybe framing conservation | [✗?] messages are framed
      bank.py seldom,unlucky,timer | pair undisturbed | passes | points$
      bank.py reconnect,timer,dawdle,lost | late overtaking | fails channels, unjudged markers | 2 not judged
      bank.py timer,tires | undisturbed | fails completion | points: transfers stop$
      bank.py trusting | all | unjudged framing | a program gave up
      bank.py serial,reconnect,hangup,timer,sleepy,unclosed | pair undisturbed | fails completion | : money arrives faster than it is read$
      bank.py nowait | all | fails completion | points: snapshot returned before it is complete$
      bank.py timer,dawdle | all | fails completion | points: snapshot returned before it is complete$
      bank.py greeting,calm | all | fails framing, maybe conservation | : messages not read one by one$
      bank.py greeting,lost,three | all | fails channels markers framing, unjudged completion, maybe conservation | : money in flight not recorded;.* marker missing; messages not read one by one$
      bank.py serial,reconnect,hangup,timer,onerecv,last | all | fails channels framing, maybe conservation | : money in flight not recorded; messages not read one by one$
      bank.py serial,reconnect,hangup,timer,lost | all | fails channels, maybe framing conservation | : money in flight not recorded$
      bank.py serial,reconnect,hangup,timer,sleepy | all | fails completion, unjudged channels markers framing conservation, maybe output | (?s)try a longer interval.*: money arrives faster than it is read$
      bank.py tags,minus | all | fails output | points: not one amount for each channel$
      bank.py outgoing,lost,timer | all | fails channels, unjudged conservation, maybe framing | : wrong sum$
      bank.py tags | all | fails output | 2 entries for 1 channel
      bank.py reconnect,seldom,slow | all | fails markers | : marker can overtake money$
      bank.py reconnect,lost | all | fails channels markers, maybe framing | money in flight not recorded;.* marker can overtake money$
      bank.py suffix,reconnect | all | fails markers framing, maybe channels conservation | : marker can overtake money; messages not read one by one$
      bank.py onerecv,seldom | all | fails framing, maybe conservation | : messages not read one by one$
      bank.py reconnect,seldom | all | fails markers | : marker can overtake money$
      bank.py timer | all | passes | points$
      bank.py even | all | passes | points$
      bank.py relative | all | passes | points$
      bank.py json,hangup | all | unjudged completion channels markers framing conservation output | can't be graded
      bank.py fold | all | fails channels | points: recorded balance changes$
      bank.py fold,list | all | fails channels | points: recorded balance changes$
      bank.py quiet,lost | all | fails channels, maybe framing | : money in flight not recorded$
      pairs.py recv-is-a-message | all | fails framing, maybe conservation | : messages not read one by one$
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
    return lines.lines().filter(only.asPredicate()).map(MistakesIT::test).toList();
  }

  private static DynamicTest test(String line) {
    String[] columns = line.split(" \\| ", 4);
    String[] words = columns[0].split(" ", 2);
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
        Stream.of(Round.values())
            .filter(round -> columns[1].equals("all") || columns[1].contains(round.toString()))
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
        columns[0],
        () -> {
          // JUnit's default timeout doesn't apply to dynamic tests.
          Grade grade = results.get(1, TimeUnit.HOURS).grade();
          String report = String.join("\n", new Report(grade).lines());
          Map<String, Outcome> outcomes = new TreeMap<>();
          grade.properties().forEach(mark -> outcomes.put("" + mark.property(), mark.outcome()));
          Map<String, Outcome> expected = new TreeMap<>(outcomes);
          expected.replaceAll((_, _) -> Outcome.PASSED);
          named("fails", columns[2]).forEach(each -> expected.put(each, Outcome.FAILED));
          named("unjudged", columns[2]).forEach(each -> expected.put(each, Outcome.NOT_JUDGED));
          named("maybe", columns[2]).forEach(expected::remove);
          assertThat(outcomes).as("%s%n%s", line, report).containsAllEntriesOf(expected);
          assertThat(report).as(line).containsPattern(columns[3]);
          assertThat(results.get().picture().log()).isNotNull();
        });
  }

  /** Returns the properties that follow this word in a verdict. */
  private static Stream<String> named(String word, String verdict) {
    return Stream.of(verdict.split(", "))
        .filter(clause -> clause.startsWith(word))
        .flatMap(clause -> Stream.of(clause.split(" ")).skip(1));
  }

  @AfterAll
  static void close() {
    POOL.shutdownNow();
  }
}
