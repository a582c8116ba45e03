package cutline.api;

import static cutline.api.CutlineTest.assertRefused;
import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.api.RefusedException.Reason;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Adding a field" in docs/use/changing.md, for a state, a message and a keyed value. */
@ExtendWith(QuietLog.class)
class AddedFieldTest {

  record Old(int crates) {}

  record New(int crates, @Nullable String note) {}

  /** Keeps the last message, both in its state and in keyed state. */
  private static final class Shelf<T> implements Application<T, T> {
    private final Class<T> type;
    private T last;

    Shelf(Class<T> type, T first) {
      this.type = type;
      this.last = first;
    }

    @Override
    public void deliver(String from, T parcel, Context<T> context) {
      last = parcel;
      context.keyedState("shelf", type).put("last", parcel);
    }

    @Override
    public T capture() {
      return last;
    }

    @Override
    public void restore(T state) {
      last = state;
    }
  }

  private Nodes nodes;

  @BeforeEach
  void prepare(@TempDir Path data) {
    nodes = new Nodes(data);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private Node<Old, Old, Shelf<Old>> oldVersion(String name) throws IOException {
    return nodes.start(name, new Shelf<>(Old.class, new Old(0)), Codec.json(Old.class, Old.class));
  }

  private Node<New, New, Shelf<New>> newVersion(String name) throws IOException {
    return nodes.start(
        name, new Shelf<>(New.class, new New(0, null)), Codec.json(New.class, New.class));
  }

  /** Sends a message from A to B, and returns a snapshot from after its arrival. */
  private static <T> GlobalSnapshot<T, T> ship(Node<T, T, ?> a, T parcel) {
    a.run((_, context) -> context.send("B", parcel)).join();
    return a.snapshot(TIMEOUT).join();
  }

  @Test
  void aFieldIsRolledOutAndBack() throws IOException {
    oldVersion("B");
    var a = newVersion("A");
    assertThat(ship(a, new New(1, null)).states()).containsEntry("B", new New(1, null));
    newVersion("B");
    String withNote = ship(a, new New(2, "fragile")).id();

    assertThatThrownBy(() -> oldVersion("B"))
        .hasMessageContainingAll("note", "start the version that wrote it")
        .hasMessageNotContaining("corrupt");
    assertThat(newVersion("B").call((shelf, _) -> shelf.last.note()).join()).isEqualTo("fragile");

    ship(a, new New(3, null));
    var b = oldVersion("B");
    oldVersion("A");
    var now = b.snapshot(TIMEOUT).join();
    assertThat(now.states()).containsEntry("B", new Old(3));
    assertThat(now.keyedState("B", "shelf", Old.class)).containsEntry("last", new Old(3));
    assertRefused(b.restore(withNote), Reason.NOT_FOUND, "can't decode");
  }

  @Test
  void aFieldThatIsSetTooEarlyWaitsForTheUpgradeInOrder() throws IOException {
    var b = oldVersion("B");
    var a = newVersion("A");
    ship(a, new New(1, "fragile"));
    assertThat(ship(a, new New(2, null)).inFlight()).hasSize(2);
    var blocked = b.blockedChannels().join().getFirst();
    assertThat(blocked.message()).isNull();
    assertThat(b.blockedBytes(blocked.messageId()).join())
        .asString()
        .isEqualTo("{\"crates\":1,\"note\":\"fragile\"}");
    assertRefused(b.blockedBytes("0.0"), Reason.NOT_FOUND, "no message with the id 0.0");
    newVersion("B");
    assertThat(a.snapshot(TIMEOUT).join().states()).containsEntry("B", new New(2, null));
  }
}
