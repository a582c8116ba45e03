package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.Transport;
import cutline.runtime.contract.Dial;
import cutline.runtime.contract.End;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedAddressTest {

  private final Map<String, End> accepted = new LinkedHashMap<>();

  private String receiverOf(byte[] first) {
    LinkedHashMap<String, Transport.Acceptor> acceptors = new LinkedHashMap<>();
    for (String name : new String[] {"A", "B"}) {
      acceptors.put(
          name,
          connection -> {
            End end = new End(connection);
            accepted.put(name, end);
            return end;
          });
    }
    MemoryNetwork network = new MemoryNetwork();
    network.listen("both", new SharedAddress(acceptors));
    Dial dial = new Dial();
    network.transport("C").dial("both", dial);
    dial.end().connection().send(List.of(first, new byte[] {1}));
    dial.end().connection().close();
    assertThat(accepted).hasSize(1);
    End end = accepted.values().iterator().next();
    assertThat(end.received()).isEqualTo(2);
    assertThat(end.closedCalls()).isOne();
    assertThat(end.broken()).isEmpty();
    return accepted.keySet().iterator().next();
  }

  private static byte[] hello(String to) {
    return Frame.newBuilder().setHello(Hello.newBuilder().setTo(to)).build().toByteArray();
  }

  @Test
  void aHelloSelectsTheProcessItNames() {
    assertThat(receiverOf(hello("B"))).isEqualTo("B");
  }

  @Test
  void aClientsFrameSelectsTheProcessItNames() {
    assertThat(receiverOf(ControlConnection.frame("B", new byte[] {7}))).isEqualTo("B");
  }

  @Test
  void theFirstProcessHandlesUnknownNames() {
    assertThat(receiverOf(hello("X"))).isEqualTo("A");
  }

  @Test
  void theFirstProcessHandlesFramesWithoutAName() {
    assertThat(receiverOf(ControlConnection.frame(new byte[] {7}))).isEqualTo("A");
  }
}
