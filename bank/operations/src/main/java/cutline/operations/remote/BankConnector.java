package cutline.operations.remote;

import cutline.bank.controller.BankConnection;
import java.time.Duration;
import java.util.SequencedMap;
import java.util.TreeMap;

/** Opens connections to a running bank, and knows which members aren't worth waiting for. */
@FunctionalInterface
public interface BankConnector {

  BankConnection connect(Duration timeout);

  default BankConnection connectPresent(Duration timeout) {
    return connect(timeout);
  }

  /**
   * Returns the members that are known to be absent, with a reason such as {@code killed} for each.
   */
  default SequencedMap<String, String> absent() {
    return new TreeMap<>();
  }
}
