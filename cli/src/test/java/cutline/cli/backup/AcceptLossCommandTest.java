package cutline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.services.Losses.AffectedMessage;
import cutline.services.Losses.Kind;
import cutline.services.Losses.Loss;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class AcceptLossCommandTest {

  @Test
  void allLostMessagesAreListed() {
    var messages = Collections.nCopies(500, new AffectedMessage(Instant.EPOCH, "paid", "c-1"));
    StringWriter text = new StringWriter();
    AcceptLossCommand.show(
        new Loss("a", "b", Kind.FORGOTTEN, 500, messages), new PrintWriter(text));
    assertThat(text.toString().lines().filter(line -> line.endsWith("key c-1"))).hasSize(500);
  }
}
