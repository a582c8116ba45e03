package cutline.runtime.node;

import cutline.runtime.channel.Mailbox;
import cutline.runtime.channel.Session;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Identity;
import cutline.runtime.network.Transport;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Refusal;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections from peers, and {@link ControlConnection}s. A branch creates its {@link
 * Engine} only when a controller asks for it, so control connections are accepted before the engine
 * exists.
 */
public final class Endpoint implements Transport.Acceptor {

  private static final Refusal NOT_READY =
      Refusal.newBuilder()
          .setCode(Refusal.Code.NOT_READY)
          .setReason("it is not part of a system yet")
          .build();

  static final int MAX_CONTROL_CONNECTIONS = 64;

  /**
   * Maximum number of control connections per certificate, so that one user can't keep out all
   * others.
   */
  static final int MAX_PER_IDENTITY = 16;

  private final ControlConnection.Handler handler;

  /** The control connections, least recently active first. */
  private final LinkedHashSet<ControlConnection> admitted = new LinkedHashSet<>();

  private final AtomicInteger waiting = new AtomicInteger();

  private volatile @Nullable Mailbox mailbox;

  /** Creates an endpoint that accepts only control connections until {@link #attach} is called. */
  public Endpoint(ControlConnection.Handler handler) {
    this.handler = handler;
  }

  /**
   * Returns an endpoint that accepts no control connections, and peers only after {@link #attach}.
   */
  public static Endpoint forPeers() {
    return new Endpoint((control, message) -> {
      throw new MalformedException("this process accepts no control connections");
    });
  }

  /** Returns an endpoint {@link #forPeers} that is attached to this engine. */
  public static Endpoint of(Engine<?, ?> engine) {
    Endpoint endpoint = forPeers();
    endpoint.attach(engine);
    return endpoint;
  }

  /** Passes connections from other processes to this engine from now on. */
  public void attach(Engine<?, ?> engine) {
    mailbox = engine.mailbox();
  }

  /** Adds a connection. If there are too many, closes the one that has been idle the longest. */
  private ControlConnection admit(ControlConnection control) {
    ControlConnection idle = null;
    synchronized (admitted) {
      admitted.add(control);
      Identity identity = control.identity();
      List<ControlConnection> same =
          admitted.stream()
              .filter(each -> identity != null && identity.equals(each.identity()))
              .toList();
      if (same.size() > MAX_PER_IDENTITY) {
        idle = same.getFirst();
        admitted.remove(idle);
      } else if (admitted.size() > MAX_CONTROL_CONNECTIONS) {
        idle = admitted.removeFirst();
      }
    }
    if (idle != null) {
      idle.close();
    }
    return control;
  }

  @Override
  public Transport.Receiver accepted(Connection connection) {
    return new FirstFrame(first -> choose(connection, first));
  }

  private Transport.@Nullable Receiver choose(Connection connection, Frame first)
      throws MalformedException {
    return switch (first.getKindCase()) {
      case CONTROL -> new ControlReceiver(admit(new ControlConnection(connection, waiting)));
      case HELLO -> {
        String from = first.getHello().getFrom();
        Mailbox attached = mailbox;
        if (!Identity.allows(connection.identity(), from)) {
          throw new MalformedException(
              "it says that it is %s, but its certificate is for %s"
                  .formatted(Untrusted.line(from), connection.identity()));
        }
        if (attached == null) {
          connection.send(List.of(Frame.newBuilder().setRefusal(NOT_READY).build().toByteArray()));
        }
        // If the engine has stopped, we close without a refusal. A refusal would tell a starting
        // peer that we are running, so its start-up check would wait for us instead of skipping us.
        if (attached == null || attached.isClosed()) {
          connection.close();
          yield null;
        }
        yield new Session(connection, attached, null, first.getHello().getQuestion());
      }
      case REFUSAL, ENTRY, ACKNOWLEDGEMENT, PULSE, KIND_NOT_SET ->
          throw new MalformedException("the first frame must be a hello or a request");
    };
  }

  private final class ControlReceiver implements Transport.Receiver {

    private final ControlConnection control;

    ControlReceiver(ControlConnection control) {
      this.control = control;
    }

    @Override
    public void received(byte[] frame) throws MalformedException {
      synchronized (admitted) {
        if (admitted.contains(control)) {
          admitted.addLast(control);
        }
      }
      handler.received(control, ControlConnection.message(frame));
    }

    @Override
    public void closed() {
      synchronized (admitted) {
        admitted.remove(control);
      }
      control.forget();
      handler.closed(control);
    }
  }
}
