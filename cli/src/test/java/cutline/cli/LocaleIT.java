package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Program;
import cutline.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The C library translates its error messages, so Cutline must not depend on their words. */
@Tag("long")
class LocaleIT {

  @Test
  void failuresAreRecognizedInGerman(@TempDir Path directory) throws Exception {
    Prerequisite.require(Files.exists(Path.of("/usr/share/i18n/locales/de_DE")), "locales");
    Prerequisite.require(
        Files.exists(Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo")), "libc-l10n");
    String script =
        """
        localedef -i de_DE -f ISO-8859-1 ./de_DE || exit
        german() { env LOCPATH="$PWD" LC_ALL=de_DE "$0" "$@"; }
        german --version | true
        german branch A 9091 --bind 192.0.2.1 --insecure --store memory
        """;
    try (Program shell =
        Program.start(
            directory, Map.of(), List.of("sh", "-c", script, Program.command().getFirst()))) {
      assertThat(shell.exitCode()).isEqualTo(ExitCode.NETWORK);
      assertThat(shell.err())
          .containsExactly("cutline branch: 192.0.2.1 is not an address of this machine");
    }
  }
}
