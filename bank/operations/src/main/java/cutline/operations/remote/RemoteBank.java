package cutline.operations.remote;

import cutline.bank.config.BankAddress;
import cutline.bank.controller.BankConnection;
import cutline.runtime.network.Network;
import cutline.runtime.time.Ticker;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;

/** A running bank and the network for reaching it. */
public record RemoteBank(Network network, BankAddress bank, Duration timeout)
    implements AutoCloseable {

  private static final SecureRandom NONCES = new SecureRandom();

  /**
   * Opens a connection to the bank. Connections aren't thread-safe, so each thread needs its own.
   */
  public BankConnection connect(Duration timeout) {
    return new BankConnection(
        bank,
        network.transport(bank.sockets()),
        timeout,
        Ticker.system(),
        Clock.systemUTC(),
        NONCES.nextLong());
  }

  @Override
  public void close() {
    network.close();
  }
}
