package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class EnvironmentDefaultsIT {

  @Test
  void aVariableGivesNoConsent(@TempDir Path directory) throws Exception {
    List<String> command = Program.command("branch", "A", "0", "--bind", "0.0.0.0");
    try (Program branch = Program.start(directory, Map.of("CUTLINE_INSECURE", "true"), command)) {
      assertThat(branch.exitCode()).isEqualTo(ExitCode.USAGE);
      assertThat(branch.err()).anyMatch(line -> line.contains("--insecure"));
    }
  }
}
