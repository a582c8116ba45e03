package cutline.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DependencyLogTest {

  private static final System.Logger LOG = System.getLogger("cutline.test");

  private final List<String> lines = new ArrayList<>();

  @Test
  void printsWarningsAsLines() {
    DependencyLog.to(lines::add);
    LOG.log(System.Logger.Level.WARNING, "closed the connection with {0}", "me");
    LOG.log(System.Logger.Level.INFO, "nobody wants to know");
    assertThat(lines).containsExactly("closed the connection with me");
  }

  @Test
  void printsBugsWithTheirStackTrace() {
    DependencyLog.to(lines::add);
    LOG.log(System.Logger.Level.ERROR, "a bug", new IllegalStateException("impossible"));
    assertThat(lines)
        .singleElement()
        .asString()
        .startsWith("a bug\njava.lang.IllegalStateException: impossible\n")
        .contains("DependencyLogTest.printsBugsWithTheirStackTrace")
        .doesNotEndWith("\n");
  }

  @Test
  void onlyTheLatestReceiverGetsLines() {
    DependencyLog.to(lines::add);
    List<String> others = new ArrayList<>();
    DependencyLog.to(others::add);
    LOG.log(System.Logger.Level.WARNING, "once");
    assertThat(lines).isEmpty();
    assertThat(others).containsExactly("once");
  }

  @Test
  void neitherMessagesNorExceptionsCanForgeLines() {
    DependencyLog.to(lines::add);
    String hostile = "x\nforged\u001b[31m";
    Exception thrown = new IllegalStateException(hostile, new IllegalStateException(hostile));
    LOG.log(System.Logger.Level.WARNING, hostile.repeat(1_000), thrown);
    LOG.log(System.Logger.Level.WARNING, hostile, thrown);
    LOG.log(System.Logger.Level.ERROR, hostile, thrown);
    assertThat(lines)
        .hasSize(3)
        .noneMatch(line -> line.contains("\nforged") || line.contains("\u001b"));
    assertThat(lines.getFirst()).hasSize(1_000);
  }
}
