package cutline.rocksdb;

import cutline.runtime.contract.StoreContract;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.store.Store;

class MemoryStoreContractTest extends StoreContract {

  private final MemoryStore memory = new MemoryStore();

  @Override
  protected Store open() {
    return memory;
  }

  @Override
  protected Store reopen() {
    return memory;
  }
}
