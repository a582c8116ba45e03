package cutline.runtime.channel;

import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import cutline.runtime.process.NodeContext;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A process's {@link Link} to each peer, and its way to dial them. Links last as long as the
 * process: a dial that began before a restore may end after it, and its link must wait for that.
 */
public final class Links {

  private final Transport transport;
  private final Mailbox mailbox;
  private final Map<String, Link> links = new TreeMap<>();

  public Links(NodeContext<?, ?> context, Transport transport, Mailbox mailbox) {
    this.transport = transport;
    this.mailbox = mailbox;
    for (int index = 0; index < context.topology().size(); index++) {
      links.put(
          context.topology().name(index),
          new Link(context.self() < index, context.topology().size() - 1));
    }
  }

  Link to(String peer) {
    return Objects.requireNonNull(links.get(peer));
  }

  int addresses(String peer) {
    return transport.addresses(peer);
  }

  /** Dials a peer. The outcome arrives as {@link Mail}. See {@link Transport.Dialer}. */
  void dial(String peer, boolean isProbe, boolean isPatient, Duration timeout) {
    transport.dial(
        peer,
        new Transport.Dialer() {
          @Override
          public boolean isPatient() {
            return isPatient;
          }

          @Override
          public boolean isProbe() {
            return isProbe;
          }

          @Override
          public Duration timeout() {
            return timeout;
          }

          @Override
          public Transport.Receiver connected(Connection connection) {
            Session session = new Session(connection, mailbox, peer, isProbe);
            mailbox.post(new Mail.Connected(session, peer));
            return session;
          }

          @Override
          public void failed(DialFailure failure) {
            mailbox.post(new Mail.DialFailed(peer, failure, isProbe));
          }
        });
  }
}
