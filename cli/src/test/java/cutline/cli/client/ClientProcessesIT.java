package cutline.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.ClientBank;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.operations.RunningBanks;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientProcessesIT {

  @TempDir private Path directory;
  private final List<Program> programs = new ArrayList<>();

  @AfterEach
  void close() {
    programs.forEach(Program::close);
  }

  private Program client(String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of("client"));
    all.addAll(List.of(arguments));
    Program program =
        Program.start(
            directory,
            Map.of("CUTLINE_RUNTIME_DIR", directory.resolve("running").toString()),
            Program.command(all.toArray(String[]::new)));
    programs.add(program);
    return program;
  }

  private List<Program> three(String traffic, String... options) throws IOException {
    ClientBank.write(directory.resolve("config.json"), traffic);
    List<Program> clients = new ArrayList<>();
    for (String id : List.of("1", "2", "3")) {
      List<String> arguments = new ArrayList<>(List.of(id));
      arguments.addAll(List.of(options));
      clients.add(client(arguments.toArray(String[]::new)));
    }
    for (Program client : clients) {
      for (int other = 1; other <= 3; other++) {
        if (client != clients.get(other - 1)) {
          client.awaitErr("Client %d is online\\.".formatted(other));
        }
      }
    }
    return clients;
  }

  @Test
  void threeClientsTakeSnapshotsAtOnce() throws Exception {
    takeSnapshotsAtOnce(10);
  }

  @Test
  @Tag("long")
  void threeClientsTakeManySnapshotsAtOnce() throws Exception {
    takeSnapshotsAtOnce(50);
  }

  private void takeSnapshotsAtOnce(int each) throws Exception {
    List<Program> clients = three(ClientBank.BUSY + ", \"transport\": \"udp\"");
    for (Program client : clients) {
      client.type(Collections.nCopies(each, "snapshot --json").toArray(String[]::new));
      client.type("balance");
    }
    for (Program client : clients) {
      // Each snapshot has its own deadline, because on a busy machine, it can take seconds.
      for (int number = 1; number <= each; number++) {
        client.awaitOut(".*\"id\":\"\\d\\.1\\.%d\".*".formatted(number));
      }
      client.awaitOut("Client \\d: \\$[\\d,]+");
    }
    int withMoneyInFlight = 0;
    for (Program client : clients) {
      List<String> snapshots = client.out().subList(0, each);
      assertThat(snapshots)
          .allMatch(snapshot ->
              snapshot.contains("\"status\":\"COMPLETE\"")
                  && snapshot.contains("\"total\":3000,\"expected\":3000,\"consistent\":true"));
      for (String snapshot : snapshots) {
        withMoneyInFlight += snapshot.contains("\"inFlightTotal\":0,") ? 0 : 1;
      }
      client.awaitErr("Client \\d sent \\$\\d+ to Client \\d\\. Balance: \\$[\\d,]+");
      client.awaitErr("Client \\d received \\$\\d+ from Client \\d\\. Balance: \\$[\\d,]+");
      client.awaitErr("◆ Snapshot .*: Client \\d finished its part: .*");
    }
    assertThat(withMoneyInFlight).isGreaterThan(3 * each / 2);
    for (Program client : clients) {
      client.endInput();
      assertThat(client.exitCode()).isZero();
      assertThat(client.err()).last().asString().matches("Client \\d stopped\\. Balance: .*");
    }
  }

  @Test
  @Tag("long")
  void aClientWithoutItsDirectoryPaysNothingAndSaysForWhomItWaits() throws Exception {
    List<Program> clients = three("\"probability\": 0, \"delay\": \"0s\"");
    clients.getFirst().type("transfer 3 $1000");
    clients.getLast().awaitErr("Client 3 received \\$1,000 .*");
    for (Program client : List.of(clients.getFirst(), clients.getLast())) {
      client.process().destroyForcibly().waitFor();
    }
    Program empty = client("1", "--data", "empty");
    empty.awaitErr("Client 1 can't rejoin its bank, .*");
    empty.type("transfer 2 $1000", "snapshot");
    empty.awaitErr(
        "Nothing was sent: this process was started without its latest state: 2 remembers .*");
    empty.awaitOut(".*INCOMPLETE.*");
    empty.process().destroyForcibly().waitFor();

    clients.get(1).process().destroyForcibly().waitFor();
    Program alone = client("1", "--data", "other").type("transfer 2 $1000");
    alone.awaitErr("The transfer is waiting for Client 2, Client 3");
    assertThat(alone.out()).isEmpty();
  }

  @Test
  void aDelayedTransferIsCaughtInFlight() throws Exception {
    Program first = three("\"interval\": \"1h\"").getFirst();
    first.type("transfer 3 $40", "snapshot").awaitOut("Total: .*");
    assertThat(first.out())
        .contains(
            "$40 is in flight to Client 3 and will arrive in 5s",
            "$40 is being sent from Client 1 to Client 3");
  }

  @Test
  void printsResultsAndTheLogToDifferentStreams() throws Exception {
    List<Program> clients = three(ClientBank.STILL);
    RunningBanks banks = new RunningBanks(directory.resolve("running"));
    assertThat(banks.list())
        .singleElement()
        .satisfies(running -> assertThat(running.bank().total()).isEqualTo(3_000));
    Program first = clients.getFirst();
    first.type("# a script", "", "transfer 3 $40", "frobnicate", "snapshot", "exit", "balance");
    assertThat(first.exitCode()).isZero();
    assertThat(first.out())
        .hasSizeBetween(5, 6)
        .startsWith("$40 is in flight to Client 3")
        .endsWith("Total: $3,000 of $3,000 ✓ exact");
    assertThat(first.err().getFirst())
        .matches("Client 1 of 3 listening on 127\\.0\\.0\\.1:\\d+\\. Balance: \\$1,000");
    assertThat(first.err())
        .contains(
            "Client 1 sent $40 to Client 3. Balance: $960",
            "no command 'frobnicate'; type help for a list")
        .endsWith("Client 1 stopped. Balance: $960");
    clients.get(2).awaitErr("Client 3 received \\$40 from Client 1\\. Balance: \\$1,040");
    clients.get(2).awaitErr("Client 1 is offline\\.");
  }

  @Tag("long")
  @Test
  void clientsOfDifferentBanksRefuseEachOther() throws Exception {
    List<Integer> ports = FreePorts.some(3);
    ClientBank.write(directory.resolve("config.json"), ClientBank.STILL, ports, 1_000);
    ClientBank.write(directory.resolve("other.json"), ClientBank.STILL, ports, 2_000);
    Program first = client("1");
    Program stranger = client("2", "--config", "other.json");
    String why =
        "they belong to different systems .*; compare the ids, ports and opening balances in"
            + " their config\\.json";
    first.awaitErr("Client 1 (was refused by|refused a connection from) .*: " + why);
    stranger.awaitErr("Client 2 (was refused by|refused a connection from) .*: " + why);
    first.type("snapshot").endInput();
    assertThat(first.exitCode()).isEqualTo(ExitCode.INCOMPLETE);
    assertThat(first.out().getFirst())
        .startsWith("Snapshot INCOMPLETE: Clients 2, 3 have never connected");
    assertThat(first.err()).filteredOn(line -> line.matches(".*" + why)).hasSize(1);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"INT, 130", "TERM, 143"})
  void aSignalStopsTheClient(String signal, int exitCode) throws Exception {
    ClientBank.write(directory.resolve("config.json"), ClientBank.STILL);
    Program client = client("1").awaitErr("Client 1 of 3 listening .*").type("snapshot");
    client.awaitOut("Snapshot INCOMPLETE.*");
    assertThat(client.signal(signal).exitCode()).isEqualTo(exitCode);
    assertThat(client.err()).last().isEqualTo("Client 1 stopped. Balance: $1,000");
  }

  @Tag("long")
  @Test
  void saysWhyItStopsWithoutInput() throws Exception {
    ClientBank.write(directory.resolve("config.json"), ClientBank.STILL);
    try (Program client = Program.start(directory, "client", "1", "--store", "memory")) {
      assertThat(client.endInput().awaitErr("Standard input is empty.*").exitCode()).isZero();
    }
  }

  /** Simulates a pipe to {@code head -1}, which stops reading after the first line. */
  @Tag("long")
  @Test
  void stopsWhenNobodyReadsTheResults() throws Exception {
    ClientBank.write(directory.resolve("config.json"), ClientBank.STILL);
    Process client =
        new ProcessBuilder(Program.command("client", "1"))
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (BufferedReader out = client.inputReader();
        var in = client.outputWriter()) {
      in.write("balance\n");
      in.flush();
      assertThat(out.readLine()).isEqualTo("Client 1: $1,000");
      client.getInputStream().close();
      in.write("balance\n".repeat(3));
      in.flush();
      assertThat(client.waitFor(SocketBank.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(client.exitValue()).isZero();
    } finally {
      client.destroyForcibly();
    }
  }
}
