package cutline.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReportTest {

  private final Report report =
      new Report(
          List.of(
              "{\"name\":\"time\",\"value\":1249,\"unit\":\"us\",\"low\":987,\"high\":20400}",
              "{\"name\":\"rate\",\"value\":456789,\"unit\":\"1/s\"}"));

  @Test
  void roundsFiguresAndShowsTheirSpread() {
    assertThat(report.fill("{time±}, {rate}")).isEqualTo("1.2 ms (0.99 to 20), 460,000/s");
  }

  @Test
  void refusesToLeaveOutAFigure() {
    assertThatThrownBy(() -> report.fill("{other}")).hasMessageContaining("other");
  }

  @Test
  void thePageHasTheTextOfItsTemplate() throws IOException {
    Path root = Path.of("../../..");
    assertThat(Files.readAllLines(root.resolve(Report.PAGE)))
        .as("the next report overwrites the page, so edit %s too", Report.TEMPLATE)
        .zipSatisfy(
            Files.readAllLines(root.resolve(Report.TEMPLATE)),
            (line, template) ->
                assertThat(line)
                    .matches(
                        Stream.of(Report.PLACEHOLDER.split(template, -1))
                            .map(Pattern::quote)
                            .collect(Collectors.joining("[^|]+"))));
  }
}
