package cutline.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.trace.EventLogReader;
import cutline.trace.LogVerifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DemoIT {

  @TempDir private Path directory;

  private Program start(String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("demo", "--branches", "2"));
    arguments.addAll(List.of("--every", "20ms", "--delay", "0ms..100ms"));
    arguments.addAll(List.of(options));
    List<String> command = Program.command(arguments.toArray(String[]::new));
    return Program.start(
        directory, Map.of("CUTLINE_JAVA_OPTS", "-Xlog:class+load:file=loaded.txt"), command);
  }

  private static void assertGone(List<ProcessHandle> branches) {
    assertThat(branches).hasSize(2);
    await()
        .atMost(SocketBank.TIMEOUT)
        .untilAsserted(() -> assertThat(branches).noneMatch(ProcessHandle::isAlive));
  }

  @Test
  void everyTotalIsExactAndNoProcessIsLeft() throws Exception {
    try (Program demo =
        start(
            "--count",
            "2",
            "--seed",
            "5",
            "--total",
            "3001",
            "--transport",
            "udp",
            "--log",
            "log")) {
      demo.awaitErr("2 branches connected.*");
      List<ProcessHandle> branches = demo.process().children().toList();
      assertThat(demo.exitCode()).isZero();
      assertThat(demo.out()).filteredOn(line -> line.endsWith("3,001  ✓ exact")).hasSize(2);
      assertThat(demo.err().subList(0, 2))
          .containsExactly(
              "Bank of 2 branches · total $3,001 · seed 5 · over UDP",
              "2 branches connected · $1,500 each, $1 more for the first");
      assertGone(branches);
    }
    LogVerifier log = LogVerifier.of(EventLogReader.read(directory.resolve("log")));
    assertThat(log.violations()).isEmpty();
    assertThat(log.verdicts()).hasSize(2);
    // Loading the web server would make every start slower, so a demo without a page must not load
    // it.
    assertThat(Files.readString(directory.resolve("loaded.txt")))
        .contains(" cutline.cli.demo.DemoCommand ")
        .doesNotContain(" io.javalin", " org.eclipse.jetty");
  }

  @Test
  void saysWhyItOpensNoPage() throws Exception {
    try (Program demo = start("--count", "1", "--open")) {
      demo.awaitErr("--open has no page to open: .*");
      assertThat(demo.exitCode()).isZero();
    }
  }

  @Test
  void branchesDoNotOutliveTheDemo() throws Exception {
    try (Program demo = start("--count", "1000", "--json")) {
      demo.awaitOut("\\{.*\"consistent\":true.*}");
      List<ProcessHandle> branches = demo.process().children().toList();
      demo.process().destroyForcibly().waitFor();
      assertGone(branches);
    }
  }
}
