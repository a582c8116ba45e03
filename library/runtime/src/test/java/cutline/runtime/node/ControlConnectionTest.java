package cutline.runtime.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.network.Connection;
import cutline.runtime.network.Transport;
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
  public void received(ControlConnection control, byte[] message) throws MalformedException {
    String request = new String(message, UTF_8);
    control.ask(
        process::add,
        bytes,
        _ -> {
          if (request.equals(FAILS)) {
            throw new IllegalStateException();
          }
          handled.add(request);
        });
  }

  private Transport.Receiver control() {
    return endpoint.accepted(new Silent());
  }

  private static void ask(Transport.Receiver control, String request) throws MalformedException {
    control.received(ControlConnection.frame(request.getBytes(UTF_8)));
  }

  private void step() {
    List<Consumer<String>> batch = List.copyOf(process);
    process.clear();
    batch.forEach(action -> action.accept("access"));
  }

  @Test
  void otherConnectionsWaitForOnlyOneRequest() throws MalformedException {
    Transport.Receiver greedy = control();
    for (int request = 1; request <= 1_000; request++) {
      ask(greedy, "greedy " + request);
    }
    ask(control(), "modest");
    step();
    assertThat(handled).containsExactly("greedy 1", "modest");
    step();
    step();
    assertThat(handled).endsWith("modest", "greedy 2", "greedy 3");
  }

  @Test
  void nothingIsScheduledOnceAllRequestsAreHandled() throws MalformedException {
    Transport.Receiver control = control();
    ask(control, "1");
    ask(control, "2");
    step();
    step();
    assertThat(process).isEmpty();
    ask(control, "3");
    step();
    assertThat(handled).containsExactly("1", "2", "3");
  }

  @Test
  void aFailedRequestDoesNotBlockOthers() throws MalformedException {
    Transport.Receiver control = control();
    ask(control, FAILS);
    ask(control, "2");
    assertThatThrownBy(this::step).isInstanceOf(IllegalStateException.class);
    step();
    assertThat(handled).containsExactly("2");
  }

  @Test
  void requestsOfAClosedConnectionAreDropped() throws MalformedException {
    Transport.Receiver control = control();
    ask(control, "1");
    ask(control, "2");
    step();
    control.closed();
    step();
    assertThat(handled).containsExactly("1");
    assertThat(process).isEmpty();
  }

  @Test
  void readingPausesWhileTooManyRequestsWait() throws MalformedException {
    Transport.Receiver control = control();
    for (int request = 1; request <= 1_024; request++) {
      ask(control, "again");
    }
    assertThat(paused).isZero();
    ask(control, "again");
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
    List<Transport.Receiver> controls = new ArrayList<>();
    for (int each = 0; each < 3; each++) {
      controls.add(control());
      for (int request = 1; request <= 170; request++) {
        ask(controls.get(each), "again");
      }
    }
    for (int request = 1; request <= 3; request++) {
      ask(controls.getFirst(), "the last");
    }
    assertThatThrownBy(() -> ask(controls.getFirst(), "one too many"))
        .isInstanceOf(MalformedException.class)
        .hasMessage("it sends requests too fast: 173 are waiting");
    ask(control(), "modest");
    controls.getFirst().closed();
    ask(controls.getLast(), "there is room again");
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
