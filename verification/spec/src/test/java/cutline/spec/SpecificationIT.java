package cutline.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class SpecificationIT {

  private static final Duration SHORT = Duration.ofMinutes(10);
  private static final Duration LONG = Duration.ofHours(2);

  static List<Path> clean() {
    return Tlc.configurations("clean", "backup/clean", "compaction/clean");
  }

  static List<Path> mistakes() {
    return Tlc.configurations("mistakes", "backup/mistakes", "compaction/mistakes");
  }

  static List<Path> goals() {
    return Tlc.configurations("goals", "backup/goals", "compaction/goals");
  }

  static List<Path> larger() {
    return Tlc.configurations("long");
  }

  @Test
  void acceptedBackupIsCrashConsistent() throws Exception {
    assertObeysItsLaws(Path.of("backup/clean/one-of-each.cfg"), SHORT);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"clean/fifo.cfg", "clean/non-fifo-crash.cfg", "compaction/clean/two-keys.cfg"})
  void protocolObeysItsLaws(Path configuration) throws Exception {
    assertObeysItsLaws(configuration, SHORT);
  }

  @Tag("endurance")
  @ParameterizedTest
  @MethodSource("clean")
  void protocolObeysItsLawsInAllSmallSystems(Path configuration) throws Exception {
    assertObeysItsLaws(configuration, SHORT);
  }

  @Tag("endurance")
  @ParameterizedTest
  @MethodSource("larger")
  void protocolObeysItsLawsInLargerSystems(Path configuration) throws Exception {
    assertObeysItsLaws(configuration, LONG);
  }

  /** A model that allowed too little would obey its laws, too. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "mistakes/marker-overtakes-uncounted.cfg",
        "goals/money-in-flight.cfg",
        "backup/mistakes/databases-read-once.cfg",
        "backup/goals/record-in-flight.cfg",
        "compaction/mistakes/not-counted-again.cfg",
        "compaction/goals/cleaned-while-copied.cfg"
      })
  void eachModelShowsAMistakeAndReachesAGoal(Path configuration) throws Exception {
    assertBreaks(configuration);
  }

  @Tag("endurance")
  @ParameterizedTest
  @MethodSource("mistakes")
  void mistakeBreaksItsLaw(Path configuration) throws Exception {
    assertBreaks(configuration);
  }

  @Tag("endurance")
  @ParameterizedTest
  @MethodSource("goals")
  void goalIsReachable(Path configuration) throws Exception {
    assertBreaks(configuration);
  }

  private static void assertObeysItsLaws(Path configuration, Duration timeout) throws Exception {
    Tlc tlc = Tlc.exhaust(configuration, timeout);
    assertThat(tlc.broken()).as(tlc.output()).isEmpty();
    assertThat(tlc.finished()).as(tlc.output()).isTrue();
  }

  private static void assertBreaks(Path configuration) throws Exception {
    Tlc tlc = Tlc.find(configuration, SHORT);
    assertThat(tlc.broken()).as(tlc.output()).contains(Tlc.onlyLaw(configuration));
  }
}
