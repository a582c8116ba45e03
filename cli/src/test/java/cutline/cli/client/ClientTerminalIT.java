package cutline.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.testing.ClientBank;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.cli.testing.Tmux;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ClientTerminalIT {

  @TempDir private Path directory;
  private final List<Tmux> terminals = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (Tmux terminal : terminals) {
      terminal.close();
    }
  }

  private Tmux client(int id, String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("client", "" + id));
    arguments.addAll(List.of(options));
    Map<String, String> environment =
        Map.of("CUTLINE_RUNTIME_DIR", directory.resolve("running").toString(), "NO_COLOR", "1");
    Tmux terminal =
        Tmux.start(
            100, 30, directory, environment, Program.command(arguments.toArray(String[]::new)));
    terminals.add(terminal);
    return terminal;
  }

  private List<Tmux> three(String traffic, String... options) throws Exception {
    ClientBank.write(directory.resolve("config.json"), traffic);
    List<Tmux> clients = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      clients.add(client(id, options));
    }
    for (Tmux client : clients) {
      client.awaitLine("^>");
      await(client, "Client \\d is online\\.", 2);
    }
    return clients;
  }

  private static void await(Tmux terminal, String regex, int count) {
    Awaitility.await()
        .atMost(SocketBank.TIMEOUT)
        .until(
            () -> terminal.history().stream().filter(line -> line.matches(regex)).count() >= count);
  }

  private Tmux alone() throws Exception {
    ClientBank.write(directory.resolve("config.json"), ClientBank.STILL);
    Tmux client = client(1);
    client.awaitLine("^>");
    return client;
  }

  @Test
  void theLogDoesNotDisturbThePrompt() throws Exception {
    List<Tmux> clients = three(ClientBank.LIVELY);
    Tmux client = clients.getFirst();
    for (String key : List.of("s", "n", "a", "p", "s", "h", "o")) {
      client.keys(key);
      String typed = key;
      int lines = logged(client);
      Awaitility.await().atMost(SocketBank.TIMEOUT).until(() -> logged(client) > lines + 5);
      client.await(screen -> prompt(screen).endsWith(typed));
    }
    client.await(screen -> prompt(screen).equals("> snapsho"));
    client.keys("t", "Enter");
    await(client, "Total: \\$3,000 of \\$3,000 ✓ exact", 1);
    assertThat(client.history())
        .filteredOn(line -> !line.isEmpty())
        .allMatch(line ->
            line.matches(
                "> ?.*|Client \\d .*|Client 1: .*|Snapshot .*|\\$\\d+ is being .*|Balances: .*"
                    + "|Total: .*|Type .*|◆ .*"));
    exitWaitsForASnapshotUntilControlC(client, clients.get(2));
  }

  private static void exitWaitsForASnapshotUntilControlC(Tmux client, Tmux other) throws Exception {
    other.keys("C-c");
    await(client, "Client 3 is offline\\.", 1);
    client.line("snapshot").line("exit");
    await(client, "The snapshot is waiting for Client 3", 1);
    await(client, "Waiting for a snapshot\\. Press Ctrl-C to quit now\\.", 1);
    client.keys("C-c");
    client.awaitLine("^\\(exit 130\\)");
  }

  private static int logged(Tmux client) throws Exception {
    return (int) client.history().stream().filter(line -> line.contains(". Balance: ")).count();
  }

  private static String prompt(List<String> screen) {
    return screen.stream().filter(line -> !line.isEmpty()).reduce((_, last) -> last).orElse("");
  }

  @Test
  void tabCompletesCommandsAndPastedLinesRunOneByOne() throws Exception {
    Tmux client = alone();
    client.keys("t", "r", "a", "n", "Tab").await(screen -> prompt(screen).startsWith("> transfer"));
    client.keys("3", "Space", "5", "Enter");
    client.awaitLine("^The transfer is waiting for Client 2, Client 3");
    client.keys("t", "r", "a", "n", "Tab", "Tab");
    client.awaitLine("^1 +2 +3");
    client.keys("C-u").line("balance\n".repeat(30) + "frobnicate");
    await(client, "no command 'frobnicate'; type help for a list", 1);
    assertThat(client.history()).filteredOn("Client 1: $1,000"::equals).hasSize(30);
    client.keys("C-d");
    client.awaitLine("^\\(exit 0\\)");
  }

  @Test
  void controlCStopsTheClientInOrder() throws Exception {
    Tmux client = alone();
    client.keys("h", "a", "l", "f", "C-c");
    client.awaitLine("^\\(exit 130\\)");
    assertThat(client.screen()).contains("Client 1 stopped. Balance: $1,000");
  }

  @Test
  void exitStopsTheClient() throws Exception {
    Tmux client = alone();
    client.line("snapshot");
    client.awaitLine("^Snapshot INCOMPLETE: Clients 2, 3 have never connected\\. No total\\.");
    client.line("exit");
    client.awaitLine("^\\(exit 3\\)");
  }
}
