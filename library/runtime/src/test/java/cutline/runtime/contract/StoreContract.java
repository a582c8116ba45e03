package cutline.runtime.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.Store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

public abstract class StoreContract {

  protected Store store;

  protected abstract Store open() throws StoreException;

  protected abstract Store reopen() throws StoreException;

  @BeforeEach
  void begin() throws StoreException {
    store = open();
  }

  @AfterEach
  void end() {
    store.close();
  }

  private void commit(Consumer<Batch> changes) throws StoreException {
    Batch batch = new Batch();
    changes.accept(batch);
    store.commit(batch);
  }

  private static byte[] bytes(String value) {
    return value.getBytes(UTF_8);
  }

  private void put(String... keys) throws StoreException {
    commit(batch -> List.of(keys).forEach(key -> batch.put(key, bytes("of " + key))));
  }

  private void assertKeys(String prefix, String... keys) throws StoreException {
    assertThat(Contents.of(store, prefix).keySet()).containsExactly(keys);
    store.close();
    store = reopen();
    assertThat(Contents.of(store, prefix).keySet()).containsExactly(keys);
  }

  @Test
  void startsEmpty() throws StoreException {
    assertKeys("");
  }

  @Test
  void scansFromAKeyUpToALimit() throws StoreException {
    put("a1", "b1", "b2", "b3", "b4", "c1");
    List<String> found = new ArrayList<>();
    store.scan("b", "b15", 2, (key, _) -> found.add(key));
    store.scan("b", "b4", 2, (key, _) -> found.add(key));
    assertThat(found).containsExactly("b2", "b3", "b4");
  }

  @Test
  void getsExactlyTheKeysThatExist() throws StoreException {
    put("a", "ab", "b", "cd");
    List<String> found = new ArrayList<>();
    store.get(
        List.of("b", "c", "a"), (key, value) -> found.add(key + " " + new String(value, UTF_8)));
    assertThat(found).containsExactlyInAnyOrder("a of a", "b of b");
  }

  @Test
  void keepsWhatWasPut() throws StoreException {
    commit(batch -> {
      batch.put("state", bytes("first"));
      batch.put("empty", new byte[0]);
    });
    commit(batch -> batch.put("state", bytes("second")));
    store.close();
    store = reopen();
    assertThat(Contents.of(store, ""))
        .containsExactlyEntriesOf(Contents.sorted("empty", "", "state", "second"));
  }

  @Test
  void deletesOneKey() throws StoreException {
    put("peer A", "peer AB", "peer B");
    commit(batch -> {
      batch.delete("peer A");
      batch.delete("peer C");
    });
    assertKeys("", "peer AB", "peer B");
  }

  @Test
  void deletesOnlyKeysWithThePrefix() throws StoreException {
    put(
        "part A.1.1",
        "part A.1.1 000000000",
        "part A.1.1 state",
        "part A.1.10 000000000",
        "part A.1.10 state",
        "part A.1.1!",
        "part B.1.1 state",
        "part");
    commit(batch -> batch.deletePrefix("part A.1.1 "));
    assertKeys(
        "",
        "part",
        "part A.1.1",
        "part A.1.1!",
        "part A.1.10 000000000",
        "part A.1.10 state",
        "part B.1.1 state");
  }

  @Test
  void deletingAPrefixAlsoDeletesTheEqualKey() throws StoreException {
    put("a", "ab", "ab\u0000", "abc", "ac");
    commit(batch -> batch.deletePrefix("ab"));
    assertKeys("", "a", "ac");
  }

  @Test
  void keysMayHaveAnyCharacters() throws StoreException {
    put("peer Zürich", "peer Zürich Öst", "peer 東京", "peer 東", "peer 😀", "peer 😀😀", "peer Z");
    assertKeys("peer 東", "peer 東", "peer 東京");
    commit(batch -> batch.deletePrefix("peer Zürich"));
    commit(batch -> batch.deletePrefix("peer 😀"));
    assertKeys("peer ", "peer Z", "peer 東", "peer 東京");
  }

  @Test
  void aPrefixMayEndWithTheHighestCharacters() throws StoreException {
    put(
        "a\u007f",
        "a\u007fb",
        "a\u0080",
        "b\u07ff1",
        "b\u0800",
        "c\uffee1",
        "c\uffef",
        "d\udbff\udfffx",
        "e");
    for (String prefix : List.of("a\u007f", "b\u07ff", "c\uffee", "d\udbff\udfff")) {
      commit(batch -> batch.deletePrefix(prefix));
    }
    assertKeys("", "a\u0080", "b\u0800", "c\uffef", "e");
  }

  @Test
  void theEmptyPrefixMatchesEveryKey() throws StoreException {
    put("a", "東", "😀");
    assertKeys("", "a", "東", "😀");
    commit(batch -> {
      batch.deletePrefix("");
      batch.put("b", bytes("new"));
    });
    assertKeys("", "b");
  }

  @Test
  void prefixesAreDeletedBeforeOtherChanges() throws StoreException {
    put("report 1", "report 2");
    commit(batch -> {
      batch.put("report 3", bytes("gone with the prefix"));
      batch.deletePrefix("report ");
      batch.put("report 2", bytes("new"));
      batch.put("report 4", bytes("passing"));
      batch.delete("report 4");
    });
    assertThat(Contents.of(store, "report "))
        .containsExactlyEntriesOf(Contents.sorted("report 2", "new"));
  }

  @Test
  void visitsKeysInAscendingOrder() throws StoreException {
    put(
        "b",
        "entries B 0000000000000000010",
        "a",
        "entries B 0000000000000000009",
        "Z",
        "entries",
        "é",
        "z");
    assertKeys(
        "",
        "Z",
        "a",
        "b",
        "entries",
        "entries B 0000000000000000009",
        "entries B 0000000000000000010",
        "z",
        "é");
  }

  @Test
  void visitsOnlyKeysWithThePrefix() throws StoreException {
    put("process", "peer A", "peer B", "peers", "part");
    assertKeys("peer ", "peer A", "peer B");
    assertKeys("peer C");
    assertKeys("process", "process");
  }

  @Test
  void anEmptyBatchChangesNothing() throws StoreException {
    put("a");
    store.commit(new Batch());
    assertKeys("", "a");
  }
}
