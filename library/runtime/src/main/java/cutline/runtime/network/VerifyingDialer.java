package cutline.runtime.network;

import java.time.Duration;

/** Closes a new connection if the certificate at the other end isn't for the expected peer. */
record VerifyingDialer(String peer, Transport.Dialer dialer) implements Transport.Dialer {

  @Override
  public Duration timeout() {
    return dialer.timeout();
  }

  @Override
  public Transport.Receiver connected(Connection connection) {
    if (Identity.allows(connection.identity(), peer)) {
      return dialer.connected(connection);
    }
    connection.close();
    dialer.failed(
        DialFailure.of(
            "%s has a certificate for %s, but not for %s"
                .formatted(connection.remote(), connection.identity(), peer)));
    return new Nobody();
  }

  @Override
  public void failed(DialFailure failure) {
    dialer.failed(failure);
  }

  private record Nobody() implements Transport.Receiver {

    @Override
    public void received(byte[] frame) {}

    @Override
    public void closed() {}
  }
}
