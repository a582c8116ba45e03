package cutline.rocksdb;

import cutline.runtime.Store;
import cutline.runtime.memory.MemoryStore;

class MemoryStoreContractTest extends StoreContract {

  private final MemoryStore memory = new MemoryStore();

  @Override
  Store open() {
    return memory;
  }

  @Override
  Store reopen() {
    return memory;
  }
}
