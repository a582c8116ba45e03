package cutline.peers.flink;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlinkBankTest {

  @Test
  void takesCheckpointsOnRequest(@TempDir Path directory) throws Exception {
    InputStream in = System.in;
    PrintStream out = System.out;
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    try {
      System.setIn(
          new ByteArrayInputStream("checkpoint\ncheckpoint\n".getBytes(StandardCharsets.UTF_8)));
      System.setOut(new PrintStream(said, true, StandardCharsets.UTF_8));
      FlinkBank.main(new String[] {"2", "100", "PT1S", directory.toString()});
    } finally {
      System.setIn(in);
      System.setOut(out);
    }
    assertThat(said.toString(StandardCharsets.UTF_8).lines())
        .hasSize(2)
        .allSatisfy(nanos -> assertThat(Long.parseLong(nanos)).isPositive());
  }
}
