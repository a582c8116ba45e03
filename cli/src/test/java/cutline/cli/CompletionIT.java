package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class CompletionIT {

  @TempDir private Path directory;

  @BeforeEach
  void script() throws IOException {
    CommandResult result = CommandResult.run("generate-completion");
    assertThat(result.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(result.err()).isEmpty();
    Files.writeString(directory.resolve("script"), result.out());
  }

  private List<String> offered(String... words) throws Exception {
    String typed = "'" + String.join("' '", words) + "'";
    Process bash =
        new ProcessBuilder(
                Prerequisite.program("bash", "bash").toString(),
                "--norc",
                "-c",
                """
                . ./script || exit
                complete -p cutline >/dev/null || exit
                COMP_WORDS=(%s)
                COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
                COMP_LINE="${COMP_WORDS[*]}"
                COMP_POINT=${#COMP_LINE}
                function=$(complete -p cutline | sed 's/.*-F \\([^ ]*\\).*/\\1/')
                $function 2>/dev/null # It complains that Bash didn't call it.
                printf '%%s\\n' "${COMPREPLY[@]}"
                """
                    .formatted(typed))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(bash.waitFor()).as(output).isZero();
    return output.lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
  }

  @ParameterizedTest
  @CsvSource({"sn, snapshot", "cont, controller"})
  void completesCommands(String typed, String command) throws Exception {
    assertThat(offered("cutline", typed)).containsExactly(command);
  }

  @Test
  void completesOptions() throws Exception {
    assertThat(offered("cutline", "snapshot", "--"))
        .contains("--bank", "--from", "--json", "--timeout", "--color");
    assertThat(offered("cutline", "--color", "a"))
        .contains("auto", "always")
        .doesNotContain("never");
  }
}
