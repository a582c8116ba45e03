package cutline.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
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

  static List<Configuration> clean() throws IOException {
    return Configuration.ofKind("clean");
  }

  static List<Configuration> mistakes() throws IOException {
    return Configuration.ofKind("mistakes");
  }

  static List<Configuration> goals() throws IOException {
    return Configuration.ofKind("goals");
  }

  static List<Configuration> larger() throws IOException {
    return Configuration.ofKind("long");
  }

  @Test
  void acceptedBackupIsCrashConsistent() throws Exception {
    assertObeysItsLaws(Configuration.named("backup/clean/one-of-each"), SHORT);
  }

  @ParameterizedTest
  @ValueSource(strings = {"clean/fifo", "clean/non-fifo-crash", "compaction/clean/two-keys"})
  void protocolObeysItsLaws(String name) throws Exception {
    assertObeysItsLaws(Configuration.named(name), SHORT);
  }

  @Tag("endurance")
  @ParameterizedTest
  @MethodSource("clean")
  void protocolObeysItsLawsInAllSmallSystems(Configuration configuration) throws Exception {
    assertObeysItsLaws(configuration, SHORT);
  }

  @Tag("endurance")
  @ParameterizedTest
  @MethodSource("larger")
  void protocolObeysItsLawsInLargerSystems(Configuration configuration) throws Exception {
    assertObeysItsLaws(configuration, LONG);
  }

  /** A model that allowed too little would obey its laws, too. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "mistakes/marker-overtakes-uncounted",
        "goals/money-in-flight",
        "backup/mistakes/databases-read-once",
        "backup/goals/record-in-flight",
        "compaction/mistakes/not-counted-again",
        "compaction/goals/cleaned-while-copied"
      })
  void eachModelShowsAMistakeAndReachesAGoal(String name) throws Exception {
    assertBreaks(Configuration.named(name));
  }

  @Tag("endurance")
  @ParameterizedTest
  @MethodSource("mistakes")
  void mistakeBreaksItsLaw(Configuration configuration) throws Exception {
    assertBreaks(configuration);
  }

  @Tag("endurance")
  @ParameterizedTest
  @MethodSource("goals")
  void goalIsReachable(Configuration configuration) throws Exception {
    assertBreaks(configuration);
  }

  private static void assertObeysItsLaws(Configuration configuration, Duration timeout)
      throws Exception {
    Tlc tlc = Tlc.exhaust(configuration, timeout);
    assertThat(tlc.broken()).as(tlc.output()).isEmpty();
    assertThat(tlc.finished()).as(tlc.output()).isTrue();
  }

  private static void assertBreaks(Configuration configuration) throws Exception {
    Tlc tlc = Tlc.find(configuration, SHORT);
    assertThat(tlc.broken()).as(tlc.output()).contains(configuration.lastLaw());
  }
}
