package cutline.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.contract.Contents;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.Store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Commits batches to a store, and remembers what the store should contain after each batch. */
final class History {

  private final List<Map<String, String>> states = new ArrayList<>();
  private final MemoryStore model = new MemoryStore();
  private final String owner;

  History() {
    this("e");
  }

  History(String owner) {
    this.owner = owner;
    states.add(Map.of());
  }

  /**
   * Commits a batch that changes several keys, so that a partial commit would be noticed. {@code
   * padding} is the number of extra bytes in the batch.
   */
  void commit(Store store, int padding) throws StoreException {
    int number = states.size();
    Batch batch = new Batch();
    if (number % 4 == 0) {
      batch.deletePrefix("part " + number / 8 + " ");
    }
    batch.put("last", ("" + number).getBytes(UTF_8));
    batch.put("entry " + number, (owner + number + "x".repeat(padding)).getBytes(UTF_8));
    batch.put("part " + number / 4 + " " + number, ("p" + owner + number).getBytes(UTF_8));
    batch.delete("entry " + number / 2);
    store.commit(batch);
    model.commit(batch);
    states.add(Contents.of(model, ""));
  }

  Map<String, String> now() {
    return states.getLast();
  }

  int size() {
    return states.size() - 1;
  }

  Map<String, String> after(int batches) {
    return states.get(batches);
  }

  Map<String, String> beforeLast() {
    return states.get(states.size() - 2);
  }
}
