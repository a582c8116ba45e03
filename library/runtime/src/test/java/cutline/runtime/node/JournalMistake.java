package cutline.runtime.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import cutline.runtime.saved.Making;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/** The rules that a journal could leave out. Each is planted by changing what a node commits. */
enum JournalMistake {
  /** A state knows everything up to its snapshot's position. */
  ONE_POSITION_INSTEAD_OF_RANGES,
  NO_TWINS,
  TWIN_WITHOUT_FIRST_TIME,
  TWIN_WITHOUT_OWN_RECORD,
  NO_RECORDED_ANSWERS,
  /** All makings with one id have its first answer. */
  IDS_INSTEAD_OF_MAKINGS,
  SETTLEMENT_WITHOUT_ANSWER;

  Store plant(Store real) {
    Map<String, ByteString> firstAnswers = new HashMap<>();
    return new Store() {
      @Override
      public void commit(Batch batch) throws StoreException {
        Batch wrong = new Batch();
        batch.deletedPrefixes().forEach(wrong::deletePrefix);
        batch
            .changes()
            .forEach((key, value) -> {
              if (value == null) {
                wrong.delete(key);
              } else {
                put(wrong, key, value, firstAnswers);
              }
            });
        real.commit(wrong);
      }

      @Override
      public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor)
          throws StoreException {
        real.scan(prefix, from, limit, visitor);
      }

      @Override
      public void close() {}
    };
  }

  private void put(Batch batch, String key, byte[] value, Map<String, ByteString> firstAnswers) {
    if (this == ONE_POSITION_INSTEAD_OF_RANGES && key.startsWith(StoreKey.BRANCH.key())) {
      batch.deletePrefix(StoreKey.BRANCH.key());
    }
    if (key.startsWith(StoreKey.MAKING.key())) {
      batch.put(key, change(parse(value), firstAnswers).build().toByteArray());
    } else if (this != NO_TWINS || !key.startsWith(StoreKey.TWIN_INDEX.key())) {
      batch.put(key, value);
    }
  }

  private Making.Builder change(Making.Builder row, Map<String, ByteString> firstAnswers) {
    if (this == TWIN_WITHOUT_FIRST_TIME) {
      row.clearTime();
    } else if (this == TWIN_WITHOUT_OWN_RECORD && row.getMadeCount() > 1) {
      long first = row.getMade(0);
      row.clearMade().addMade(first);
    } else if (this == NO_RECORDED_ANSWERS) {
      row.clearAnswer();
    } else if (this == IDS_INSTEAD_OF_MAKINGS && row.hasAnswer() && !row.getId().isEmpty()) {
      row.setAnswer(firstAnswers.computeIfAbsent(row.getId(), _ -> row.getAnswer()));
    } else if (this == SETTLEMENT_WITHOUT_ANSWER && row.hasAnswer()) {
      row.getSettlementsBuilderList().forEach(each -> each.setAnswer(row.getAnswer()));
    }
    return row;
  }

  private static Making.Builder parse(byte[] row) {
    try {
      return Making.parseFrom(row).toBuilder();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }
}
