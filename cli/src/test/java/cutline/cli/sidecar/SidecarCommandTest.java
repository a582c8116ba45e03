package cutline.cli.sidecar;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Said;
import org.junit.jupiter.api.Test;

/** Running sidecars are tested in {@code examples/services}. */
class SidecarCommandTest {

  @Test
  void saysWhichSettingIsMissing() {
    Said noDatabase = Said.by("sidecar", "--service=a", "--url=postgresql://127.0.0.1/a");
    assertThat(noDatabase.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(noDatabase.err()).contains("--url jdbc:postgresql:").hasLineCount(1);
    Said noKafka = Said.by("sidecar", "--service=a", "--url=jdbc:postgresql://127.0.0.1/a");
    assertThat(noKafka.err()).contains("--kafka").hasLineCount(1);
  }
}
