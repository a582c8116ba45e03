package cutline.cli;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Reads the defaults of a few directory options from the environment. It never sets a switch: a
 * forgotten variable must not give consent, as {@code --insecure} does.
 */
record EnvironmentDefaults(Map<String, String> environment) implements IDefaultValueProvider {

  private static final Map<String, String> VARIABLES =
      Map.of("--archive", "CUTLINE_ARCHIVE", "--tls", "CUTLINE_TLS");

  @Override
  public @Nullable String defaultValue(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option) || option.typeInfo().isBoolean()) {
      return null;
    }
    String variable = VARIABLES.get(option.longestName());
    String value = variable == null ? null : environment.get(variable);
    return value == null || value.isEmpty() ? null : value;
  }

  /** Picocli calls this method at every start, for its trace, which must not show secrets. */
  @Override
  public String toString() {
    return "the environment";
  }
}
