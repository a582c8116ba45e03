package cutline.rocksdb;

import cutline.runtime.contract.StoreContract;
import cutline.runtime.store.Store;
import cutline.runtime.store.Store.StoreException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class RocksDbStoreContractTest extends StoreContract {

  @TempDir Path directory;

  @Override
  protected Store open() throws StoreException {
    return Opening.quietly(directory);
  }

  @Override
  protected Store reopen() throws StoreException {
    return open();
  }
}
