package cutline.spring;

import cutline.services.Transactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Handles messages in Spring transactions, so that handlers can use repositories and JPA. */
record HandlerTransactions(
    DataSource database,
    PlatformTransactionManager transactions,
    ConfigurableApplicationContext application)
    implements Transactions {

  /** How long to wait for the database until the handler starts. TCP may wait for hours. */
  private static final Duration NETWORK_TIMEOUT = Duration.ofSeconds(30);

  private record TimeoutReset(Connection connection, int millis)
      implements TransactionSynchronization {

    @Override
    public void afterCompletion(int status) {
      try {
        connection.setNetworkTimeout(Runnable::run, millis);
      } catch (SQLException e) {
        // Ignore the error: the connection is already closed.
      }
    }
  }

  /**
   * While beans are being created or destroyed, a handler's events may not reach their listeners.
   */
  @Override
  public boolean isReady() {
    return !application.isClosed() && application.isRunning();
  }

  /** Throws if the current transaction would commit another database, or none at all. */
  static void requireTransactionIn(DataSource database) {
    if (!TransactionSynchronizationManager.hasResource(database)) {
      throw new IllegalStateException(
          "the application's transaction manager must use the database that contains Cutline's tables");
    }
  }

  private void requireReady() {
    if (!isReady()) {
      throw new IllegalStateException(
          "messages can be handled only while the application is running");
    }
  }

  @Override
  public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
    requireReady();
    TransactionStatus transaction =
        transactions.getTransaction(
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW));
    try {
      requireTransactionIn(database);
      Connection connection = DataSourceUtils.getConnection(database);
      TransactionSynchronizationManager.registerSynchronization(
          new TimeoutReset(connection, connection.getNetworkTimeout()));
      connection.setNetworkTimeout(Runnable::run, (int) NETWORK_TIMEOUT.toMillis());
      T result = work.in(connection);
      requireReady();
      transactions.commit(transaction);
      return result;
    } catch (Throwable e) {
      if (!transaction.isCompleted()) {
        try {
          transactions.rollback(transaction);
        } catch (RuntimeException another) {
          e.addSuppressed(another);
        }
      }
      throw e;
    }
  }
}
