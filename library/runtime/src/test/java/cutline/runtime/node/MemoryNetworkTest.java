package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.encoding.MalformedException;
import cutline.runtime.memory.MemoryNetwork;
import cutline.runtime.network.Connection;
import cutline.runtime.network.DialFailure;
import cutline.runtime.network.Transport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests what only this network does. {@link MemoryContractTest} has the rules of every transport.
 */
class MemoryNetworkTest {

  private static class End implements Transport.Receiver {
    final Connection connection;
    final List<String> told = Collections.synchronizedList(new ArrayList<>());

    End(Connection connection) {
      this.connection = connection;
    }

    @Override
    public void received(byte[] frame) throws MalformedException {
      told.add(new String(frame, StandardCharsets.UTF_8));
    }

    @Override
    public void batchEnd() {
      told.add(".");
    }

    @Override
    public void closed() {
      told.add("closed");
    }

    void send(String... texts) {
      connection.send(
          Arrays.stream(texts).map(text -> text.getBytes(StandardCharsets.UTF_8)).toList());
    }
  }

  private static final class Dial implements Transport.Dialer {
    @Nullable End end;
    final List<String> failures = new ArrayList<>();

    @Override
    public Transport.Receiver connected(Connection connection) {
      end = new End(connection);
      return end;
    }

    @Override
    public void failed(DialFailure failure) {
      failures.add(failure.reason());
    }
  }

  private Executor arrivals = Runnable::run;
  private final MemoryNetwork network = new MemoryNetwork((_, _, task) -> arrivals.execute(task));
  private final List<End> accepted = new ArrayList<>();

  MemoryNetworkTest() {
    network.listen("B", connection -> accept(new End(connection)));
  }

  private End accept(End end) {
    accepted.add(end);
    return end;
  }

  private End dial(String from) {
    Dial dial = new Dial();
    network.transport(from).dial("B", dial);
    End end = dial.end;
    assertThat(end).isNotNull();
    return Objects.requireNonNull(end);
  }

  @Test
  void framesArriveImmediatelyAndInOrder() {
    End a = dial("A");
    End b = accepted.getFirst();
    a.send("one", "two");
    a.send("three");
    b.send("four");
    a.connection.send(List.of());
    assertThat(b.told).containsExactly("one", "two", ".", "three", ".");
    assertThat(a.told).containsExactly("four", ".");
  }

  @Test
  void delayedFramesKeepTheirOrder() {
    List<Runnable> delayed = new ArrayList<>();
    arrivals = delayed::add;
    End a = dial("A");
    a.send("one");
    a.send("two");
    a.connection.close();
    assertThat(accepted.getFirst().told).isEmpty();
    delayed.reversed().forEach(Runnable::run);
    assertThat(accepted.getFirst().told).containsExactly("one", ".", "two", ".", "closed");
  }

  @Test
  void aPartitionLastsUntilItIsHealed() {
    End a = dial("A");
    network.partition("B", "A");
    assertThat(a.told).containsExactly("closed");
    Dial dial = new Dial();
    network.transport("A").dial("B", dial);
    assertThat(dial.failures).hasSize(1);
    dial("C");
    network.heal("A", "B");
    dial("A");
  }

  @Test
  void eachEndKnowsTheOthersName() {
    assertThat(dial("A").connection.remote()).isEqualTo("B");
    assertThat(accepted.getFirst().connection.remote()).isEqualTo("A");
  }

  @Test
  void aLongExchangeNeedsNoDeepStack() {
    int[] count = {0};
    network.listen("B", connection -> accept(answering(connection, count)));
    network
        .transport("A")
        .dial(
            "B",
            new Transport.Dialer() {
              @Override
              public Transport.Receiver connected(Connection connection) {
                return accept(answering(connection, count));
              }

              @Override
              public void failed(DialFailure failure) {
                throw new AssertionError(failure);
              }
            });
    accepted.getFirst().send("ping");
    assertThat(count[0]).isEqualTo(100_000);
  }

  private static End answering(Connection connection, int[] count) {
    return new End(connection) {
      @Override
      public void received(byte[] frame) {
        if (++count[0] < 100_000) {
          connection.send(List.of(frame));
        }
      }
    };
  }

  @Test
  void aCutEndsTheConnectionsOfTheTwo() {
    End a = dial("A");
    End again = dial("A");
    End c = dial("C");
    network.cut("B", "A");
    assertThat(a.told).containsExactly("closed");
    assertThat(again.told).containsExactly("closed");
    assertThat(accepted.getFirst().told).containsExactly("closed");
    c.send("still here");
    assertThat(accepted.getLast().told).containsExactly("still here", ".");
    dial("A").send("back");
    assertThat(accepted.getLast().told).containsExactly("back", ".");
  }

  @Test
  void aProcessThatHasLeftCannotBeDialed() {
    End a = dial("A");
    network.leave("B");
    assertThat(a.told).containsExactly("closed");
    assertThat(accepted.getFirst().told).containsExactly("closed");
    Dial dial = new Dial();
    network.transport("A").dial("B", dial);
    assertThat(dial.failures).hasSize(1);
  }

  @Test
  void framesSentBeforeTheCloseWaitForAPausedEnd() {
    End a = dial("A");
    End b = accepted.getFirst();
    b.connection.pauseReading();
    a.send("last words");
    a.connection.close();
    assertThat(a.told).containsExactly("closed");
    assertThat(b.told).isEmpty();
    b.connection.resumeReading();
    assertThat(b.told).containsExactly("last words", ".", "closed");
  }

  @Test
  void aCutDropsDelayedFrames() {
    End a = dial("A");
    End b = accepted.getFirst();
    b.connection.pauseReading();
    a.send("lost");
    a.connection.close();
    network.cut("A", "B");
    b.connection.resumeReading();
    assertThat(b.told).containsExactly("closed");
  }
}
