package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

class EnvironmentDefaultsTest {

  private static Stream<OptionSpec> options(CommandLine command) {
    return Stream.concat(
        command.getCommandSpec().options().stream(),
        command.getSubcommands().values().stream().flatMap(EnvironmentDefaultsTest::options));
  }

  /** Returns the options of all commands that are set if their variables have this value. */
  private static List<OptionSpec> setBy(String value) {
    return Commands.neededFor("generate-completion").stream()
        .flatMap(command -> options(new CommandLine(command)))
        .filter(option -> {
          String name = option.longestName().substring(2).replace('-', '_');
          var environment = Map.of("CUTLINE_" + name.toUpperCase(Locale.ROOT), value);
          return new EnvironmentDefaults(environment).defaultValue(option) != null;
        })
        .toList();
  }

  @Test
  void onlyTheDocumentedDirectoriesComeFromTheEnvironment() {
    assertThat(setBy("true"))
        .allMatch(option -> option.type() == Path.class)
        .extracting(OptionSpec::longestName)
        .containsOnly("--archive", "--tls");
  }

  @Test
  void ignoresEmptyVariables() {
    assertThat(setBy("")).isEmpty();
  }
}
