package cutline.simulation.scenario;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.bank.config.ConfigurationException;
import cutline.simulation.BrokenLaw;
import cutline.simulation.BugInjector;
import cutline.simulation.SeedSearch;
import cutline.simulation.SimulatedWorld;
import cutline.simulation.plan.Fault;
import cutline.simulation.plan.Operation;
import cutline.simulation.plan.Plan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class WorldFileTest {

  private static final Path WORLDS = Path.of("../../teaching/scenarios/worlds");

  static List<Path> worlds() throws IOException {
    try (Stream<Path> files = Files.list(WORLDS)) {
      return files.sorted().toList();
    }
  }

  @Test
  void everyPlanCanBeReadBack() throws Exception {
    SeedSearch search = new SeedSearch(Fault.parse("all"), null, () -> BugInjector.NONE);
    for (long seed = 0; seed < 1_000; seed++) {
      Plan plan = search.plan(seed);
      WorldFile file = WorldFile.of(List.of("a seed"), plan, null, null);
      WorldFile read = WorldFile.parse("a.json", file.text());
      assertThat(WorldFile.parse("a.json", "\uFEFF" + file.text())).isEqualTo(read);
      assertThat(read).isEqualTo(file);
      assertThat(read.plan().operations()).isEqualTo(plan.operations());
      assertThat(read.plan().topology().channels()).isEqualTo(plan.topology().channels());
    }
  }

  @ParameterizedTest
  @MethodSource("worlds")
  void worldBreaksItsLawOnlyWithItsBug(Path path) throws Exception {
    WorldFile file = WorldFile.read(path);
    assertThat(path).hasFileName(requireNonNull(file.bug()) + ".json");
    assertThat(broken(file, file.plan())).isNotNull().isEqualTo(file.broken());
    assertThat(SimulatedWorld.run(file.plan(), BugInjector.NONE, null).broken()).isNull();
    boolean hasCrash =
        file.operations().stream()
            .anyMatch(each -> each instanceof Operation.Crash || each instanceof Operation.Absence);
    assertThat(file.eventLines().stream().anyMatch(line -> line.endsWith(" was killed.")))
        .isEqualTo(hasCrash);
  }

  private static @Nullable BrokenLaw broken(WorldFile file, Plan plan) {
    return SimulatedWorld.run(plan, file.plant(), null).broken();
  }

  /**
   * A dies after telling B and D that a snapshot is decided, but before answering the user's
   * request. B then sends C a message without the snapshot's id, which overtakes B's marker, so C
   * abandons the snapshot. This is not a false alarm, because C can't know why the id is missing.
   */
  @Test
  void decisionCountsEvenIfItsProcessDiesWhileSendingIt() throws Exception {
    WorldFile file = WorldFile.read(Path.of("src/test/resources/decided.json"));
    assertThat(broken(file, file.plan())).isNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"overtaken.json", "late-decision.json"})
  void snapshotStaysRestorableIfDecisionsAreReordered(String name) throws Exception {
    WorldFile file = WorldFile.read(Path.of("src/test/resources", name));
    assertThat(broken(file, file.plan())).isNull();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "\"seed\" | \"sede\" | 24:1: Missing creator property 'seed'",
        "\"seed\": 58 | \"seed\": 58, \"seed\": 11 | 7:21: Duplicate",
        "\"process\":\"C\" | \"process\":\"X\" | 1:1: Crash[",
        "\"to\":\"C\" | \"to\":\"X\" | 1:1: Pay[",
        "\"amount\":33 | \"amount\":3.5 | 17:65: Cannot coerce Floating-point value",
        "\"to\":\"C\" | \"to\":null | 18:52: Invalid `null` value",
        "\"amount\":33 | \"amount\":-1 | 17:84: the amount is too small",
        "WHILE_SENDING | SLEEPING | 19:57: Cannot deserialize value of type CrashPoint from String"
            + " \"SLEEPING\"",
        "recording-not-durable\" | no-bug\" | 21:10: Cannot deserialize value of type Bug from",
        "\"at\":388.000522 | \"at\":1e9 | 1:1: Partition[",
      })
  void invalidWorldIsRejectedWithThePlaceOfTheError(String right, String wrong, String message)
      throws Exception {
    String text = Files.readString(WORLDS.resolve("recording-not-durable.json"));
    int last = text.lastIndexOf(right);
    String changed =
        (right.equals("{") ? wrong : text.substring(0, last) + wrong)
            + text.substring(last + right.length());
    assertThatThrownBy(() -> WorldFile.parse("w", changed))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageStartingWith("w:" + message);
  }

  @Test
  void noErrorNamesASettingOfTheParser() {
    assertThatThrownBy(() -> WorldFile.parse("w", "{\"seed\": NaN}"))
        .hasMessageEndingWith("Non-standard token 'NaN'");
  }

  @Test
  void nullIsNotAWorld() {
    assertThatThrownBy(() -> WorldFile.parse("w", "null"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessage("w:1:1: expected a JSON object");
  }
}
