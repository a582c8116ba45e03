package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.config.BankAddress;
import cutline.bank.config.BankDefinition;
import cutline.cli.command.ExitCode;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.SocketBank;
import cutline.operations.RunningBanks;
import cutline.operations.TransportProtocol;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class RunningBankCommandsTest {

  private final RunningBanks banks = new RunningBanks();
  private SocketBank branches;
  private BankDefinition bank;

  @BeforeEach
  void start() throws Exception {
    branches = new SocketBank(3);
    bank = branches.of(4_000);
    branches.takeExact(bank, 1);
  }

  @AfterEach
  void close() {
    banks.remove();
    branches.close();
  }

  private BankAddress address() {
    return bank.address();
  }

  private String member(int number) {
    return "127.0.0.1:" + bank.members().get(number).port();
  }

  private static CommandResult succeeded(CommandResult result) {
    assertThat(result.err()).isEmpty();
    assertThat(result.exitCode()).isEqualTo(ExitCode.OK);
    return result;
  }

  private static void assertFailed(CommandResult result, int exitCode, String line) {
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).isEqualTo(line + "\n");
    assertThat(result.exitCode()).isEqualTo(exitCode);
  }

  @Test
  void findsTheWholeBankThroughAnyMember() {
    for (int number = 0; number < 3; number++) {
      CommandResult result = succeeded(CommandResult.run("status", "--bank", member(number)));
      assertThat(result.out()).startsWith("Bank of 3 members · total $4,000\n");
    }
  }

  @Test
  void findsTheOnlyBankWithoutAnOption() throws Exception {
    banks.add(address());
    assertThat(succeeded(CommandResult.run("status")).out()).startsWith("Bank of 3 members");
  }

  @Test
  void findsABankThatUsesUdp() throws Exception {
    try (SocketBank unordered = new SocketBank(TransportProtocol.UDP, 2)) {
      BankDefinition other = unordered.of(7);
      unordered.takeExact(other, 1);
      String member = "127.0.0.1:" + other.members().getFirst().port();
      CommandResult result =
          succeeded(CommandResult.run("snapshot", "--bank", member, "--transport", "udp"));
      assertThat(result.out()).endsWith("total      $7  ✓ exact\n");
      banks.add(other.address());
      assertThat(succeeded(CommandResult.run("status")).out()).contains(member + " (UDP)  started");
    }
  }

  @Test
  void asksForAnOptionIfThereAreSeveralBanks() throws Exception {
    banks.add(address());
    Path other = Path.of(Objects.requireNonNull(System.getenv("CUTLINE_RUNTIME_DIR")), "1");
    assertThat(ProcessHandle.of(1)).as("the process 1 is always there").isPresent();
    Files.write(
        Files.createDirectories(other).resolve("bank"), List.of("f00d 7 udp", "X ::1 9091"));
    try {
      assertFailed(
          CommandResult.run("status"),
          ExitCode.USAGE,
          "cutline status: you are running several banks here; choose one:"
              + " --bank [::1]:9091 --transport udp ($7, 1 member), --bank %s ($4,000, 3 members)"
                  .formatted(member(0)));
      succeeded(CommandResult.run("status", "--bank", member(1)));
    } finally {
      RunningBanks.delete(other);
    }
  }

  @Test
  void aBranchWithoutAControllerIsNotABank() throws Exception {
    try (SocketBank fresh = new SocketBank(1)) {
      String where = "127.0.0.1:" + fresh.members().getFirst().port();
      assertFailed(
          CommandResult.run("snapshot", "--bank", where),
          ExitCode.CONFIGURATION,
          "cutline snapshot: B0 is waiting for a controller and isn't part of a bank yet");
    }
  }

  @Test
  void reportsThatAStoppedBankDoesNotAnswer() throws Exception {
    banks.add(address());
    branches.close();
    CommandResult status = CommandResult.run("status");
    assertThat(status.exitCode()).isEqualTo(ExitCode.NETWORK);
    assertThat(status.out())
        .contains("B0      %s  not reachable (nothing is listening at %<s)".formatted(member(0)))
        .endsWith("balances add up to $0 of $4,000, without B0, B1, B2\n");
    assertFailed(
        CommandResult.run("snapshot"),
        ExitCode.NETWORK,
        "cutline snapshot: no member of the bank answered: B0: nothing is listening at %s, B1: nothing is listening at %s, B2: nothing is listening at %s"
            .formatted(member(0), member(1), member(2)));
  }

  @Test
  void takesAnExactSnapshot() {
    CommandResult result = succeeded(CommandResult.run("snapshot", "--bank", member(0)));
    assertThat(result.out()).startsWith("Snapshot B0.1.1 from B0 took ").contains(" and 6 markers");
    assertThat(result.out()).endsWith("total      $4,000  ✓ exact\n");
  }

  @Test
  void takesSeveralSnapshotsFromAChosenMember() {
    CommandResult result =
        succeeded(
            CommandResult.run("snapshot", "--bank", member(0), "--from", "B2", "--count", "3"));
    assertThat(result.out().lines().filter(line -> line.startsWith("Snapshot ")))
        .hasSize(3)
        .allMatch(line -> line.contains(" from B2 "));
    assertThat(result.out().lines().filter(line -> line.endsWith("✓ exact"))).hasSize(3);
  }

  @Test
  void printsASnapshotAsOneLineOfJson() {
    CommandResult result = succeeded(CommandResult.run("snapshot", "--bank", member(0), "--json"));
    assertThat(result.out().lines()).hasSize(1);
    assertThat(result.out())
        .startsWith("{\"schema\":\"cutline.snapshot/1\",\"id\":\"B0.")
        .contains("\"total\":4000,\"expected\":4000,\"consistent\":true");
  }

  @Test
  void refusesAnUnknownInitiator() {
    assertFailed(
        CommandResult.run("snapshot", "--bank", member(0), "--from", "Z"),
        ExitCode.USAGE,
        "cutline snapshot: --from Z: no such member; the members are B0, B1, B2");
  }

  @Test
  void printsTheStatusAsOneJsonObject() {
    CommandResult result = succeeded(CommandResult.run("status", "--bank", member(0), "--json"));
    assertThat(result.out().lines()).hasSize(1);
    assertThat(result.out())
        .startsWith(
            "{\"schema\":\"cutline.status/2\",\"bank\":\"%s\",\"total\":4000,\"transport\":\"tcp\",\"members\":[{\"name\":\"B0\",\"host\":\"127.0.0.1\","
                .formatted(bank.id()))
        .contains("\"state\":\"started\"", "\"connected\":2,\"peers\":2");
  }
}
