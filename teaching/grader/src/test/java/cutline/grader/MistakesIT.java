package cutline.grader;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.grader.judge.Grade;
import cutline.grader.judge.Property;
import cutline.grader.judge.Results;
import cutline.grader.traffic.Round;
import cutline.testing.Prerequisite;
import java.time.Duration;
import java.util.List;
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
   * A program, its variant, each property's outcome, and a pattern for the report. P is passed, F
   * is failed, N is not judged, and a dot is any outcome. With any other sign, the property's own
   * round isn't run: f is failed anyway, a dash is no outcome, and ? is either.
   */
  private static final String VERDICTS =
      """
      bank.py right PPPPPP 10 of 10 points$
      bank.py serial,reconnect,hangup,timer PPPPPP points$
      bank.py greeting,calm -P-F-P points: messages not read one by one$
      bank.py greeting,lost,three -FFF-P : money in flight not recorded; marker missing; messages not read one by one$
      bank.py serial,reconnect,hangup,timer,lost -FP--P points: money in flight not recorded$
      bank.py timer,dawdle F----- points: snapshot returned before it is complete$
      bank.py outgoing,lost,timer -F---P its messages call for
      bank.py tags,minus -P---F points: not one amount for each channel$
      bank.py deaf,hangup,reconnect fN---N : branch accepts no connections$
      bank.py chop P----- points$
      bank.py percent,lost -F---P points: money in flight not recorded$
      bank.py json NNNNNN can't be graded
      bank.py swap,list,ordered -P---F points: money in the wrong channel$
      bank.py swap,list -P---P --ordered-channels
      bank.py inflate -P---F points: controller prints wrong numbers$
      bank.py typo F----- branch1 . NameError
      java none PPPPPP points$
      java does-not-confirm -?F-?- marker can overtake money
      java sends-with-lock ?.f--. marker missing
      pairs.py none PPPPPP points$
      pairs.py ends -P---P points$
      pairs.py does-not-wait -PP--P points$
      pairs.py crashes F----- no more snapshots
      pairs.py recv-is-a-message -PPF-P points: messages not read one by one$
      pairs.py zero-is-unrecorded ?.f-?. marker repeated
      pairs.py no-lock -??-F? balance doesn't match
      pairs.py sends-before-subtracting -?f-.? marker between sending and subtracting
      pairs.py delays-money-only -?f-.? marker between subtracting and sending
      pairs.py needs-a-second-marker F----- snapshot never finished
      pairs.py expects-two-markers -F---P money in flight not recorded
      pairs.py init-overwrites -.--f. InitBranch overwrites money
      pairs.py returns-current-balance -F---P recorded balance changes
      pairs.py never-stops-recording -F---P channel recorded too long
      pairs.py one-channel-per-address -F---P money in flight not recorded
      pairs.py no-recording -F---P money in flight not recorded
      pairs.py no-snapshot-id N-f--- its markers have no snapshot_id
      pairs.py one-list-for-all-channels -P---F controller prints wrong numbers
      pairs.py no-transfers F----- no transfers
      pairs.py polls NNFNNN marker missing
      pairs.py buffers-after-name -P-F-P messages not read one by one
      pairs.py records-late -F---P money in flight not recorded
      pairs.py applies-later -f?-.? money in flight not recorded
      """;

  /** Races, combinations and variations of the banks above, in all rounds. */
  private static final String VARIATIONS =
      """
      bank.py unlocked PPFPPP points: marker between subtracting and sending$
      bank.py unlocked,seldom PP.PNP transfers: .* of 300
      bank.py nowait FPPPPP points: snapshot returned before it is complete$
      bank.py timer,dawdle FPPPPP points: snapshot returned before it is complete$
      bank.py greeting,calm PPPFPP points: messages not read one by one$
      bank.py greeting,lost,three NFFFPP : money in flight not recorded; marker missing; messages not read one by one$
      bank.py serial,reconnect,hangup,timer,onerecv,last PFPFPP points: money in flight not recorded; messages not read one by one$
      bank.py serial,reconnect,hangup,timer,lost PFPPPP points: money in flight not recorded$
      bank.py serial,reconnect,hangup,timer,sleepy FNNNNN : money arrives faster than it is read$
      bank.py tags,minus PPPPPF points: not one amount for each channel$
      bank.py outgoing,lost,timer PFPPPP points: wrong sum$
      bank.py tags PPPPPF 2 entries for 1 channel
      bank.py reconnect,seldom,slow PPFPNP : marker can overtake money$
      bank.py reconnect,lost PFFPPP money in flight not recorded;.* marker can overtake money$
      bank.py suffix,reconnect PPFFPP : marker can overtake money; messages not read one by one$
      bank.py onerecv,seldom PPPFNP : messages not read one by one$
      bank.py reconnect,seldom PPFPNP : marker can overtake money$
      bank.py timer PPPPPP points$
      bank.py even PPPPPP points$
      bank.py relative PPPPPP points$
      bank.py json,hangup NNNNNN can't be graded
      bank.py fold PFPPPP points: recorded balance changes$
      bank.py fold,list PFPPPP points: recorded balance changes$
      bank.py quiet,lost PFPPPP points: money in flight not recorded$
      pairs.py recv-is-a-message PPPFPP points: messages not read one by one$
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
        Stream.of(Round.values())
            .filter(round ->
                "-f?"
                        .indexOf(
                            words[2].charAt(
                                Math.max(0, List.of(Round.values()).indexOf(round) - 1)))
                    < 0)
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
          // JUnit's default timeout doesn't apply to dynamic tests.
          Grade grade = results.get(1, TimeUnit.HOURS).grade();
          String report = String.join("\n", new Report(grade).lines());
          StringBuilder outcomes = new StringBuilder("------");
          grade
              .properties()
              .forEach(mark ->
                  outcomes.setCharAt(
                      List.of(Property.values()).indexOf(mark.property()),
                      mark.outcome().name().charAt(0)));
          assertThat(outcomes)
              .as("%s%n%s", line, report)
              .matches(words[2].replace('f', 'F').replace('?', '.'));
          assertThat(report).as(line).containsPattern(words[3]);
          assertThat(results.get().picture().log()).isNotNull();
        });
  }

  @AfterAll
  static void close() {
    POOL.shutdownNow();
  }
}
