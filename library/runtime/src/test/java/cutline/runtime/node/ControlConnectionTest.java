package cutline.runtime.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.Connection;
import cutline.runtime.MalformedException;
import cutline.runtime.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ControlConnectionTest implements ControlConnection.Handler {

  private static final String FAILS = "fails";

  private final Queue<Consumer<String>> process = new ArrayDeque<>();
  private final List<String> handled = new ArrayList<>();
  private final Endpoint endpoint = new Endpoint(this);
  private int bytes = 10;
  private int paused;

  @Override
  public void received(ControlConnection client, byte[] message) throws MalformedException {
    String request = new String(message, UTF_8);
    client.ask(
        process::add,
        bytes,
        _ -> {
          if (request.equals(FAILS)) {
            throw new IllegalStateException();
          }
          handled.add(request);
        });
  }

  private Transport.Receiver client() {
    return endpoint.accepted(new Silent());
  }

  private static void ask(Transport.Receiver client, String request) throws MalformedException {
    client.received(ControlConnection.frame(request.getBytes(UTF_8)));
  }

  private void step() {
    List<Consumer<String>> batch = List.copyOf(process);
    process.clear();
    batch.forEach(action -> action.accept("access"));
  }

  @Test
  void otherClientsWaitForOnlyOneRequest() throws MalformedException {
    Transport.Receiver greedy = client();
    for (int request = 1; request <= 1_000; request++) {
      ask(greedy, "greedy " + request);
    }
    ask(client(), "modest");
    step();
    assertThat(handled).containsExactly("greedy 1", "modest");
    step();
    step();
    assertThat(handled).endsWith("modest", "greedy 2", "greedy 3");
  }

  @Test
  void nothingIsScheduledOnceAllRequestsAreHandled() throws MalformedException {
    Transport.Receiver client = client();
    ask(client, "1");
    ask(client, "2");
    step();
    step();
    assertThat(process).isEmpty();
    ask(client, "3");
    step();
    assertThat(handled).containsExactly("1", "2", "3");
  }

  @Test
  void aFailedRequestDoesNotBlockOthers() throws MalformedException {
    Transport.Receiver client = client();
    ask(client, FAILS);
    ask(client, "2");
    assertThatThrownBy(this::step).isInstanceOf(IllegalStateException.class);
    step();
    assertThat(handled).containsExactly("2");
  }

  @Test
  void requestsOfADisconnectedClientAreDropped() throws MalformedException {
    Transport.Receiver client = client();
    ask(client, "1");
    ask(client, "2");
    step();
    client.closed();
    step();
    assertThat(handled).containsExactly("1");
    assertThat(process).isEmpty();
  }

  @Test
  void readingPausesWhileTooManyRequestsWait() throws MalformedException {
    Transport.Receiver client = client();
    for (int request = 1; request <= 1_024; request++) {
      ask(client, "again");
    }
    assertThat(paused).isZero();
    ask(client, "again");
    assertThat(paused).isOne();
    step();
    assertThat(paused).isZero();
  }

  /**
   * After reading is paused, the transport may still deliver many frames that it has already read.
   */
  @Test
  void requestsThatArriveDespiteThePauseHaveACommonLimit() throws MalformedException {
    bytes = 64 * 1024;
    List<Transport.Receiver> clients = new ArrayList<>();
    for (int each = 0; each < 3; each++) {
      clients.add(client());
      for (int request = 1; request <= 170; request++) {
        ask(clients.get(each), "again");
      }
    }
    for (int request = 1; request <= 3; request++) {
      ask(clients.getFirst(), "the last");
    }
    assertThatThrownBy(() -> ask(clients.getFirst(), "one too many"))
        .isInstanceOf(MalformedException.class)
        .hasMessage("it sends requests too fast: 173 are waiting");
    ask(client(), "modest");
    clients.getFirst().closed();
    ask(clients.getLast(), "there is room again");
  }

  private final class Silent implements Connection {

    @Override
    public void send(List<byte[]> frames) {}

    @Override
    public void limitUnread(int bytes) {}

    @Override
    public void pauseReading() {
      paused++;
    }

    @Override
    public void resumeReading() {
      paused--;
    }

    @Override
    public void close() {}

    @Override
    public String remote() {
      return "somewhere";
    }
  }
}
