package cutline.runtime.node;

import static java.util.Objects.requireNonNull;

import com.code_intelligence.jazzer.junit.FuzzTest;
import cutline.fuzz.Texts;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.saved.SavedPeer;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a process with a damaged value in its store either starts or reports an error. The
 * first byte of the input selects the value to damage, and the other bytes replace this value.
 */
class StoreFuzzTest {

  private static final NavigableMap<String, byte[]> SOUND = sound();

  private static NavigableMap<String, byte[]> sound() {
    try {
      MemoryStore store = new MemoryStore();
      AttackedNode node = new AttackedNode(store);
      node.receive(Frames.hello());
      node.pay(7);
      node.initiate("r");
      node.pay(8);
      Frames.log().stream().limit(4).forEach(node::receive);
      Frames.log().stream().skip(4).limit(2).forEach(node::receive);
      NavigableMap<String, byte[]> values = new TreeMap<>();
      store.scan("", values::put);
      return values;
    } catch (Store.StoreException e) {
      throw new AssertionError(e);
    }
  }

  static Stream<byte[]> values() {
    List<byte[]> seeds = new ArrayList<>();
    SOUND.forEach((key, value) -> seeds.add(seed(key, value)));
    SavedPeer tooFar = SavedPeer.newBuilder().setSent(88).setAcknowledged(88).build();
    seeds.add(seed("peer C", tooFar.toByteArray()));
    return seeds.stream();
  }

  private static byte[] seed(String key, byte[] value) {
    byte[] seed = new byte[1 + value.length];
    seed[0] = (byte) new ArrayList<>(SOUND.keySet()).indexOf(key);
    System.arraycopy(value, 0, seed, 1, value.length);
    return seed;
  }

  @MethodSource("values")
  @FuzzTest
  void theProcessStartsOrNamesTheDamagedValue(byte[] bytes) {
    if (bytes.length == 0) {
      return;
    }
    List<String> keys = new ArrayList<>(SOUND.keySet());
    String damaged = keys.get((bytes[0] & 0xFF) % keys.size());
    Batch batch = new Batch();
    SOUND.forEach(batch::put);
    batch.put(damaged, Arrays.copyOfRange(bytes, 1, bytes.length));
    MemoryStore store = new MemoryStore();
    store.commit(batch);
    try {
      requireNonNull(new AttackedNode(store).engine);
    } catch (Store.StoreException e) {
      Texts.requireLine(e);
    }
  }
}
