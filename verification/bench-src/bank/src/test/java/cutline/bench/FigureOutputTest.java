package cutline.bench;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.operations.TransportProtocol;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FigureOutputTest {

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private FigureOutput figures(TransportProtocol protocol) {
    return new FigureOutput(new PrintStream(out, true, StandardCharsets.UTF_8), true, protocol);
  }

  private String said() {
    return out.toString(StandardCharsets.UTF_8).strip();
  }

  @Test
  void theIntervalOfAFewRoundsIsTheirWholeRange() {
    figures(TransportProtocol.TCP).print("x", new Rounds(List.of(4.0, 1.0, 3.0, 2.0)), "1/s");
    assertThat(said())
        .isEqualTo(
            "{\"schema\":\"cutline.bench/1\",\"name\":\"x\",\"value\":2.5,\"unit\":\"1/s\","
                + "\"samples\":4,\"low\":1.0,\"high\":4.0}");
  }

  /**
   * According to Conover's tables, the 95% confidence interval for the median of 100 values extends
   * from the 40th to the 61st value.
   */
  @Test
  void theIntervalOfManyRoundsIsNarrower() {
    Rounds many = new Rounds(IntStream.rangeClosed(1, 100).asDoubleStream().boxed().toList());
    figures(TransportProtocol.TCP).print("x", many, "ms");
    assertThat(said())
        .endsWith("\"value\":50.5,\"unit\":\"ms\",\"samples\":100,\"low\":40.0,\"high\":61.0}");
  }

  @Test
  void namesUdpInTheOutput() {
    figures(TransportProtocol.UDP).print("x", 0.12346, "us", 1);
    assertThat(said())
        .isEqualTo(
            "{\"schema\":\"cutline.bench/1\",\"name\":\"x\",\"value\":0.1235,\"unit\":\"us\","
                + "\"samples\":1,\"transport\":\"udp\"}");
  }
}
