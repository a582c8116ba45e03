package cutline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.SnapshotResult;
import cutline.trace.Verdict;
import cutline.trace.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that each scenario in the repository still produces the {@code .snap} files next to it. To
 * update these files, run this test with {@code -Dcutline.transcripts=rewrite} and review the diff.
 */
class ScenariosTest {

  private static final Path SCENARIOS = Path.of("../../teaching/scenarios");
  private static final Path MISTAKES = SCENARIOS.resolve("mistakes");

  private static List<String> scenarioNames(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".events"))
          .map(name -> name.substring(0, name.length() - ".events".length()))
          .sorted()
          .toList();
    }
  }

  static List<String> scenarios() throws IOException {
    return scenarioNames(SCENARIOS);
  }

  static List<String> mistakes() throws IOException {
    return scenarioNames(MISTAKES);
  }

  private static ScenarioRun run(Path directory, String name) throws Exception {
    ScenarioTopology topology = ScenarioTopology.read(directory.resolve(name + ".top"));
    Script script = Script.read(directory.resolve(name + ".events"), topology);
    Path delays = directory.resolve(name + ".delays");
    return ScenarioRun.of(
        name,
        topology,
        script,
        Files.exists(delays) ? Delays.read(delays) : Delays.random(1),
        null);
  }

  private static void compare(Path directory, String name, ScenarioRun run) throws IOException {
    List<Path> golden = new ArrayList<>();
    for (int number = 0; number < run.snapshots().size(); number++) {
      Path file = directory.resolve("%s.%d.snap".formatted(name, number));
      String now = SnapshotFile.text(number, run.snapshots().get(number));
      if ("rewrite".equals(System.getProperty("cutline.transcripts"))) {
        Files.writeString(file, now);
      }
      assertThat(file).exists().hasContent(now);
      golden.add(file.getFileName());
    }
    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files.map(Path::getFileName))
          .filteredOn(file -> file.toString().matches(name + "\\.\\d+\\.snap"))
          .containsExactlyInAnyOrderElementsOf(golden);
    }
  }

  @ParameterizedTest
  @MethodSource
  void scenarios(String name) throws Exception {
    ScenarioRun run = run(SCENARIOS, name);
    compare(SCENARIOS, name, run);
    assertThat(run.verification().violations()).isEmpty();
    assertThat(run.verification().verdicts())
        .hasSameSizeAs(run.snapshots())
        .allMatch(verdict -> verdict.status() == Verdict.Status.CONSISTENT);
    assertThat(run.isConsistent()).isTrue();
  }

  @ParameterizedTest
  @MethodSource
  void mistakes(String name) throws Exception {
    ScenarioRun run = run(MISTAKES, name);
    compare(MISTAKES, name, run);
    assertThat(run.isConsistent()).isFalse();
    assertThat(run.verification().violations())
        .as("violations that name their message")
        .anyMatch(ScenariosTest::namesItsMessage)
        .as("violations of the total")
        .anyMatch(violation -> violation.law() == Violation.Law.MONEY_IS_CONSERVED);
  }

  private static boolean namesItsMessage(Violation violation) {
    return violation.message() != null
        && violation.sentence().endsWith("(" + violation.message() + ")");
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void scenarioIsConsistentWithoutItsBug(String name) throws Exception {
    ScenarioTopology topology = ScenarioTopology.read(MISTAKES.resolve(name + ".top"));
    Script script = Script.read(MISTAKES.resolve(name + ".events"), topology);
    ScenarioRun run =
        ScenarioRun.of(
            name,
            topology,
            new Script(script.steps(), null),
            Delays.read(MISTAKES.resolve(name + ".delays")),
            null);
    assertThat(run.verification().violations()).isEmpty();
    assertThat(run.isConsistent()).isTrue();
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void mistakesAreNamedAfterTheirBug(String name) throws Exception {
    ScenarioTopology topology = ScenarioTopology.read(MISTAKES.resolve(name + ".top"));
    assertThat(Script.read(MISTAKES.resolve(name + ".events"), topology).bug()).hasToString(name);
  }

  /** Correct snapshots would prove little if most channels were empty. */
  @Test
  void mostSnapshotsHaveMoneyInFlight() throws Exception {
    List<SnapshotResult<BranchState, Transfer>> all = new ArrayList<>();
    for (String name : scenarios()) {
      all.addAll(run(SCENARIOS, name).snapshots());
    }
    assertThat(all).hasSizeGreaterThan(20);
    assertThat(all)
        .filteredOn(snapshot -> !snapshot.channels().isEmpty())
        .hasSizeGreaterThan(all.size() / 2);
  }
}
