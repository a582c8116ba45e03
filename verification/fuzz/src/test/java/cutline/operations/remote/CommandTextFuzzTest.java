package cutline.operations.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import cutline.console.log.Command;
import cutline.fuzz.Texts;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

class CommandTextFuzzTest {

  private static final List<String> BRANCHES = List.of("A", "Bern", "c");

  static Stream<byte[]> lines() {
    return Stream.of(
            "snapshot bern", "k C", "r", "b 1", "back 999999999", "n x", "snapsho", "q", "? ? ?")
        .map(text -> text.getBytes(UTF_8));
  }

  @MethodSource("lines")
  @FuzzTest
  void aLineIsParsedOrRejected(byte[] bytes) {
    Command command;
    try {
      command = CommandText.parse(new String(bytes, UTF_8), BRANCHES, false);
    } catch (IllegalArgumentException e) {
      String sentence = String.valueOf(e.getMessage());
      Texts.requireLine(sentence);
      assertThat(sentence).hasSizeLessThan(200);
      return;
    }
    if (command.process() != null) {
      assertThat(BRANCHES).contains(command.process());
    }
  }
}
