package cutline.services;

import java.sql.Connection;
import org.jspecify.annotations.Nullable;

/** Runs message handlers in a framework's own transactions, with one message per transaction. */
public interface Transactions {

  @FunctionalInterface
  interface Work<T extends @Nullable Object> {

    /** Handles a message in the connection's transaction, and leaves the connection open. */
    T in(Connection connection) throws Exception;
  }

  /**
   * Calls {@code work} once, on this thread and in a new transaction, and then commits. The
   * connection should have a network timeout of about 30 seconds. {@code work} may raise it, so
   * restore it after the commit.
   *
   * @throws Exception if {@code work} or the commit fails, in which case nothing is committed
   */
  <T extends @Nullable Object> T run(Work<T> work) throws Exception;

  /** Returns false while the application is starting or stopping. Its messages then wait. */
  boolean isReady();
}
