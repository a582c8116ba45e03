package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.testing.ClientBank;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts far more members than a small machine has cores, all at once, with the default options.
 */
@Tag("endurance")
class ManyMembersIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  @TempDir private Path directory;
  private final List<Program> programs = new ArrayList<>();

  @AfterEach
  void close() {
    programs.forEach(Program::close);
  }

  private Program start(String... arguments) throws IOException {
    programs.add(Program.start(directory, arguments));
    return programs.getLast();
  }

  private static void assertExact(List<String> snapshots, int count, long total) {
    assertThat(snapshots)
        .hasSize(count)
        .allMatch(line -> line.contains("\"status\":\"COMPLETE\""))
        .allMatch(line -> line.contains("\"total\":%1$d,\"expected\":%1$d,".formatted(total)))
        .anyMatch(line -> !line.contains("\"inFlightTotal\":0,"));
  }

  @Test
  void fortyBranches() throws Exception {
    List<String> lines = new ArrayList<>();
    for (int port : FreePorts.some(40)) {
      lines.add("B%d 127.0.0.1 %d".formatted(lines.size() + 1, port));
      start("branch", "B" + lines.size(), "" + port);
    }
    Files.write(directory.resolve("branches.txt"), lines);
    Program controller = start("controller", "40000", "branches.txt", "--count", "3", "--json");
    assertThat(controller.process().waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertExact(controller.out(), 3, 40_000);
    assertThat(controller.err()).noneMatch(line -> line.contains("no part was returned"));
  }

  @Test
  void twentyClients() throws Exception {
    ClientBank.write(
        directory.resolve("config.json"), "\"interval\": \"10s\"", FreePorts.some(20), 1_000);
    for (int id = 1; id <= 20; id++) {
      start("client", "" + id);
    }
    Program first = programs.getFirst();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> first.err().stream().filter(line -> line.endsWith(" is online.")).count() == 19);
    first.type("snapshot --json"); // The others may still be connecting to each other.
    await().atMost(TIMEOUT).until(() -> first.out().size() == 1);
    first.type("transfer 2 $40", "snapshot --json");
    await().atMost(TIMEOUT).until(() -> snapshots(first).size() == 2);
    assertExact(snapshots(first), 2, 20_000);
  }

  private static List<String> snapshots(Program client) throws IOException {
    return client.out().stream().filter(line -> line.startsWith("{")).toList();
  }
}
