package cutline.operations.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.console.log.Command;
import cutline.core.SnapshotId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTextTest {

  private static Command parse(String line) {
    return CommandText.parse(line, List.of("A", "B", "C"), false);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "s            | SNAPSHOT |",
        "' Snapshot ' | SNAPSHOT |",
        "snapshot  b  | SNAPSHOT | B",
        "k C          | KILL     | C",
        "K   c        | KILL     | C",
        "restart C    | RESTART  | C",
        "n            | NAIVE    |",
        "p            | PAUSE    |",
      })
  void acceptsLettersAndWords(String line, Command.Kind kind, @Nullable String process) {
    assertThat(parse(line)).isEqualTo(new Command(kind, process, null));
  }

  @Test
  void restoreNeedsASnapshot() {
    assertThat(parse("restore a.1.12"))
        .isEqualTo(new Command(Command.Kind.RESTORE, null, new SnapshotId("A", 1, 12)));
  }

  @Test
  void pauseMeansResumeWhilePaused() {
    assertThat(CommandText.parse("p", List.of("A"), true).kind()).isEqualTo(Command.Kind.RESUME);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "k        | k needs the name of a branch: A B C",
        "k A B    | No branch A B. Branches: A B C",
        "s Z      | No branch Z. Branches: A B C",
        "b        | b needs the id of a snapshot, for example: b A.1.1",
        "b A.1.1 2 | b needs the id of a snapshot, for example: b A.1.1",
        "snapshto | No command 'snapshto'. Did you mean snapshot?",
        "kil C    | No command 'kil'. Did you mean kill?",
        "hlep     | No command 'hlep'. Did you mean help?",
        "x        | No command 'x'. Type ? for a list",
      })
  void explainsInvalidLines(String line, String sentence) {
    assertThatThrownBy(() -> parse(line))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(sentence);
  }

  @Test
  void theAnswerToAnyLineIsShort() {
    assertThatThrownBy(() -> parse("\u001b[2J" + "x".repeat(100_000)))
        .message()
        .hasSizeLessThan(60)
        .doesNotContain("\u001b");
    assertThatThrownBy(() -> parse("kill " + "x".repeat(900)))
        .hasMessage("No branch " + "x".repeat(20) + "…. Branches: A B C");
  }
}
