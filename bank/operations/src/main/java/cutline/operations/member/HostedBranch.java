package cutline.operations.member;

import cutline.bank.BankDefinition;
import cutline.bank.Branch;
import cutline.bank.MemberEnvironment;
import cutline.bank.config.Member;
import cutline.operations.log.LocalLogWriter;
import cutline.runtime.Network;
import cutline.runtime.Store;
import cutline.runtime.Transport;
import cutline.runtime.memory.MemoryNetwork;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

public final class HostedBranch implements AutoCloseable {

  public final String name;
  final Store store;
  final LocalLogWriter eventLog;
  private @Nullable Branch server;

  public HostedBranch(String name, Store store, LocalLogWriter eventLog) {
    this.name = name;
    this.store = store;
    this.eventLog = eventLog;
  }

  Transport transport(BankDefinition bank, MemoryNetwork near, Network far) {
    Member self = bank.members().get(bank.names().indexOf(name));
    Set<String> neighbours =
        bank.members().stream()
            .filter(each -> each.host().equals(self.host()) && each.port() == self.port())
            .map(Member::name)
            .collect(Collectors.toSet());
    Transport inside = near.transport(name);
    Transport outside = far.transport(bank.address().sockets());
    return (peer, dialer) -> (neighbours.contains(peer) ? inside : outside).dial(peer, dialer);
  }

  Transport.Acceptor start(MemberEnvironment environment, @Nullable String onlyBank)
      throws Store.StoreException {
    Branch started = Branch.start(name, environment, onlyBank);
    server = started;
    return started.acceptor();
  }

  public String greeting(String port) {
    return "%s listening on %s, process %d, %s"
        .formatted(
            name,
            port,
            ProcessHandle.current().pid(),
            server != null && server.isRunning() ? "resuming" : "waiting for controller");
  }

  public String stop() {
    close();
    OptionalLong balance = server == null ? OptionalLong.empty() : server.lastBalance();
    return balance.isPresent()
        ? "%s stopped. Balance: $%,d".formatted(name, balance.getAsLong())
        : "%s stopped".formatted(name);
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
    }
    store.close();
    eventLog.close();
  }
}
