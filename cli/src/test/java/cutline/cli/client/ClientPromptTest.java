package cutline.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.SocketBank;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientPromptTest {

  /** An empty store, whose client must wait until all others have verified it. */
  private static final class NewStore implements Store {
    @Override
    public boolean isAtRecordedLocation() {
      return false;
    }

    @Override
    public void commit(Batch batch) {}

    @Override
    public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor) {}

    @Override
    public void close() {}
  }

  private MemoryClients clients;

  @BeforeEach
  void start() throws Exception {
    clients = new MemoryClients(Duration.ofSeconds(30), "2", "3");
  }

  @AfterEach
  void close() {
    clients.close();
  }

  private List<String> answers(String line) throws Exception {
    clients.type(line);
    assertThat(clients.remarks()).as(line).isEmpty();
    return clients.answers();
  }

  private List<String> remarks(String line) throws Exception {
    clients.type(line);
    assertThat(clients.answers()).as(line).isEmpty();
    return clients.remarks();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "  balance        | Client 1: $1,000",
        "transfer 2 $40   | $40 is in flight to Client 2",
        "transfer 2 40    | $40 is in flight to Client 2",
        "pause            | Client 1 has paused automatic transfers.",
        "resume           | Client 1 has resumed automatic transfers.",
        "delay 2s         | Transfers now take 2s.",
        "delay 0s..2s     | Transfers now take 0s..2s."
      })
  void answersCommands(String line, String answer) throws Exception {
    assertThat(answers(line)).containsExactly(answer);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "snapsho          | no command 'snapsho'; did you mean snapshot?",
        "frobnicate       | no command 'frobnicate'; type help for a list",
        "a\u001b[A        | no command 'a [a'; type help for a list",
        "transfer 2       | Missing required parameter: 'AMOUNT'",
        "transfer 2 4 5   | Unmatched argument: '5'",
        "balance --yaml   | Unknown option: '--yaml'",
        "transfer 2 4.5   | '4.5' is not an amount (expected whole dollars, as in 40 or $40)",
        "transfer 2 9,99  | '9,99' is not an amount (expected whole dollars, as in 40 or $40)",
        "transfer 2 0,500 | '0,500' is not an amount (expected whole dollars, as in 40 or $40)",
        "transfer 2 1.000 | '1.000' is not an amount (expected whole dollars, as in 40 or $40)",
        "transfer 2 $1,001 | Client 1 has only $1,000, not $1,001",
        "transfer 2 0     | 0 can't be sent: the minimum is $1",
        "transfer 2 -5    | -5 can't be sent: the minimum is $1",
        "transfer 1 5     | Client 1 can't send money to itself",
        "transfer 22 5    | no client 22; the clients are 1, 2, 3",
        "transfer 2 1001  | Client 1 has only $1,000, not $1,001",
        "delay 2          | '2' is not a duration (expected a number and a unit, as in 200ms, 5s,"
            + " 1m)",
        "delay 2s..1s     | '2s..1s' ends before it starts"
      })
  void explainsInvalidLines(String line, String reason) throws Exception {
    assertThat(remarks(line)).singleElement().asString().endsWith(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "\t", "# snapshot"})
  void ignoresBlankLinesAndComments(String line) throws Exception {
    assertThat(answers(line)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"exit", "quit"})
  void exitStopsThePrompt(String line) throws Exception {
    clients.type(line, "balance");
    assertThat(clients.typed).containsExactly("balance");
  }

  @Test
  void doesNotRepeatLongLinesInFull() throws Exception {
    assertThat(remarks("x".repeat(100_000)).getFirst()).hasSizeLessThan(1_100);
  }

  @Test
  void helpListsEveryCommand() throws Exception {
    assertThat(answers("help"))
        .hasSameSizeAs(ClientPrompt.words())
        .contains(
            "snapshot [--json]   take a snapshot of the bank; you can start several at once",
            "transfer ID AMOUNT  send money to another client, for example: transfer 3 $40");
  }

  @Test
  void showsMoneyInFlight() throws Exception {
    answers("delay 3s"); // The markers must arrive first, even on a busy machine.
    answers("transfer 3 $40");
    answers("transfer 3 $12");
    assertThat(clients.logged).contains("Client 1 sent $40 to Client 3. Balance: $960");
    assertThat(answers("snapshot").subList(1, 6))
        .containsExactly(
            "Client 1: $948  Client 2: $1,000  Client 3: $1,000",
            "$40 is being sent from Client 1 to Client 3",
            "$12 is being sent from Client 1 to Client 3",
            "Balances: $2,948  On the fly: $52",
            "Total: $3,000 of $3,000 ✓ exact");
    assertThat(clients.prompt.tally().exitCode()).isZero();
  }

  @Test
  void printsASnapshotAsJson() throws Exception {
    assertThat(answers("snapshot --json"))
        .singleElement()
        .asString()
        .startsWith("{\"schema\":\"cutline.snapshot/1\",\"id\":\"1.1.1\"")
        .contains("\"balances\":{\"1\":1000,\"2\":1000,\"3\":1000}", "\"consistent\":true");
  }

  @Test
  void sendsNoMoneyToAnOfflineClient() throws Exception {
    clients.kill("3");
    assertThat(remarks("transfer 3 5"))
        .containsExactly("Client 3 is offline and can't receive money now");
    assertThat(answers("balance")).containsExactly("Client 1: $1,000");
  }

  @Test
  void aTransferThatWaitsForAClientNamesIt() throws Exception {
    try (MemoryClients some = new MemoryClients(new NewStore(), Duration.ofSeconds(30))) {
      Thread.ofPlatform()
          .daemon()
          .start(
              new FutureTask<>(() -> {
                some.type("transfer 2 5");
                return true;
              }));
      assertThat(await().atMost(SocketBank.TIMEOUT).until(some::remarks, lines -> !lines.isEmpty()))
          .startsWith("The transfer is waiting for Client 2, Client 3");
    }
  }

  @Test
  void takesNoSnapshotBeforeAllClientsHaveJoined() throws Exception {
    try (MemoryClients some = new MemoryClients(Duration.ofSeconds(30), "2")) {
      some.type("snapshot");
      assertThat(some.answers())
          .containsExactly("Snapshot INCOMPLETE: Client 3 has never connected. No total.");
      assertThat(some.prompt.tally().exitCode()).isEqualTo(ExitCode.INCOMPLETE);
      some.start("3");
      some.type("snapshot");
      assertThat(some.answers()).contains("Total: $3,000 of $3,000 ✓ exact");
    }
  }

  @Test
  void aSnapshotWaitsForAnOfflineClientAndNamesIt() throws Exception {
    try (MemoryClients some = new MemoryClients(Duration.ofMillis(200), "2", "3")) {
      some.kill("3");
      some.type("snapshot");
      assertThat(some.remarks()).containsExactly("The snapshot is waiting for Client 3");
      assertThat(some.answers())
          .containsExactly("Snapshot 1.1.1  INCOMPLETE: no report from 3. No total.");
    }
  }
}
