package cutline.runtime.node;

import cutline.runtime.Connection;
import cutline.runtime.Identity;
import cutline.runtime.MalformedException;
import cutline.runtime.Transport;
import cutline.runtime.Untrusted;
import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Session;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Refusal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections from other processes and from clients. Clients can connect even before a
 * {@link Node} exists, because the node is created only when a controller, which is a client, asks
 * for it.
 */
public final class Endpoint implements Transport.Acceptor {

  private static final Refusal NOT_READY =
      Refusal.newBuilder()
          .setCode(Refusal.Code.NOT_READY)
          .setReason("it is not part of a system yet")
          .build();

  static final int MAX_CONTROL_CONNECTIONS = 64;

  /** Maximum number of clients per certificate, so that one user can't keep out all others. */
  static final int MAX_PER_IDENTITY = 16;

  private final ControlConnection.Handler clients;

  /** The connected clients, least recently active first. */
  private final LinkedHashSet<ControlConnection> admitted = new LinkedHashSet<>();

  private final AtomicInteger waiting = new AtomicInteger();

  private volatile @Nullable Mailbox mailbox;

  /** Creates an endpoint that accepts only clients until {@link #attach} is called. */
  public Endpoint(ControlConnection.Handler clients) {
    this.clients = clients;
  }

  /** Returns an endpoint that connects other processes to this node, but accepts no clients. */
  public static Endpoint of(Node<?, ?> node) {
    Endpoint endpoint =
        new Endpoint((client, message) -> {
          throw new MalformedException("this process accepts no clients");
        });
    endpoint.attach(node);
    return endpoint;
  }

  /** Passes connections from other processes to this node from now on. */
  public void attach(Node<?, ?> node) {
    mailbox = node.mailbox();
  }

  /** Adds a client. If there are too many, disconnects the one that has been silent the longest. */
  private ControlConnection admit(ControlConnection client) {
    ControlConnection silent = null;
    synchronized (admitted) {
      admitted.add(client);
      Identity identity = client.identity();
      List<ControlConnection> same =
          admitted.stream()
              .filter(each -> identity != null && identity.equals(each.identity()))
              .toList();
      if (same.size() > MAX_PER_IDENTITY) {
        silent = same.getFirst();
        admitted.remove(silent);
      } else if (admitted.size() > MAX_CONTROL_CONNECTIONS) {
        silent = admitted.removeFirst();
      }
    }
    if (silent != null) {
      silent.close();
    }
    return client;
  }

  @Override
  public Transport.Receiver accepted(Connection connection) {
    return new FirstFrame(first -> choose(connection, first));
  }

  private Transport.@Nullable Receiver choose(Connection connection, Frame first)
      throws MalformedException {
    return switch (first.getKindCase()) {
      case CLIENT -> new ClientReceiver(admit(new ControlConnection(connection, waiting)));
      case HELLO -> {
        String from = first.getHello().getFrom();
        Mailbox attached = mailbox;
        if (!Identity.allows(connection.identity(), from)) {
          throw new MalformedException(
              "it says that it is %s, but its certificate is for %s"
                  .formatted(Untrusted.line(from), connection.identity()));
        }
        if (attached == null || attached.isClosed()) {
          connection.send(List.of(Frame.newBuilder().setRefusal(NOT_READY).build().toByteArray()));
          connection.close();
          yield null;
        }
        yield new Session(connection, attached, null);
      }
      case REFUSAL, ENTRY, ACKNOWLEDGEMENT, KIND_NOT_SET ->
          throw new MalformedException("the first frame must be a hello or a client's message");
    };
  }

  private final class ClientReceiver implements Transport.Receiver {

    private final ControlConnection client;

    ClientReceiver(ControlConnection client) {
      this.client = client;
    }

    @Override
    public void received(byte[] frame) throws MalformedException {
      synchronized (admitted) {
        if (admitted.contains(client)) {
          admitted.addLast(client);
        }
      }
      clients.received(client, ControlConnection.message(frame));
    }

    @Override
    public void closed() {
      synchronized (admitted) {
        admitted.remove(client);
      }
      client.forget();
      clients.closed(client);
    }
  }
}
