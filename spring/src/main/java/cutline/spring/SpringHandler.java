package cutline.spring;

import cutline.services.Message;
import cutline.services.MessageHandler;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Applies the rules for handlers to Spring's part of the work. {@code JdbcTemplate} gets the
 * handler's connection, which can't end the transaction. Listeners for the time before the commit
 * run as part of the handler, so that the library notices if one of them has hidden an error.
 */
record SpringHandler(
    DataSource database, PlatformTransactionManager transactions, MessageHandler handler)
    implements MessageHandler {

  /** Holds the connection of a message's transaction while the handler is running. */
  static final class Holder extends ConnectionHolder {
    private Holder(Connection connection) {
      super(connection, true);
    }
  }

  /** Listeners that have done their work before the commit, and must not repeat it. */
  private record Prepared(List<TransactionSynchronization> listeners)
      implements TransactionSynchronization {

    @Override
    public void suspend() {
      listeners.forEach(TransactionSynchronization::suspend);
    }

    @Override
    public void resume() {
      listeners.forEach(TransactionSynchronization::resume);
    }

    @Override
    public void afterCommit() {
      try {
        TransactionSynchronizationUtils.invokeAfterCommit(listeners);
      } catch (Throwable e) { // The message has taken effect, so it must not count as failed.
        System.getLogger(SpringHandler.class.getName())
            .log(Level.WARNING, "a listener has failed after a message was committed", e);
      }
    }

    @Override
    public void afterCompletion(int status) {
      TransactionSynchronizationUtils.invokeAfterCompletion(listeners, status);
    }
  }

  @Override
  public void handle(Connection connection, String sender, Message message) throws Exception {
    ConnectionHolder own = new Holder(connection);
    ConnectionHolder original = bind(own);
    try {
      if (original.hasTimeout()) {
        own.setTimeoutInMillis(original.getTimeToLiveInMillis());
      }
      handler.handle(connection, sender, message);
      requireCommittable(own);
      prepareCommit();
      requireCommittable(own);
    } finally {
      bind(original);
    }
  }

  private static void requireCommittable(ConnectionHolder transaction) {
    if (transaction.isRollbackOnly()) {
      throw new UnexpectedRollbackException(
          "a transactional method has failed, so the message's transaction can't be committed");
    }
  }

  /** Returns the connection that was bound until now. */
  private ConnectionHolder bind(ConnectionHolder next) {
    Object before = TransactionSynchronizationManager.unbindResource(database);
    TransactionSynchronizationManager.bindResource(database, next);
    return (ConnectionHolder) before;
  }

  private void prepareCommit() {
    TransactionSynchronizationUtils.triggerBeforeCommit(false);
    // This joins the message's transaction. JPA's callbacks may hide errors, too.
    new TransactionTemplate(transactions).executeWithoutResult(TransactionStatus::flush);
    TransactionSynchronizationUtils.triggerBeforeCompletion();
    Prepared prepared = new Prepared(TransactionSynchronizationManager.getSynchronizations());
    TransactionSynchronizationManager.clearSynchronization();
    TransactionSynchronizationManager.initSynchronization();
    TransactionSynchronizationManager.registerSynchronization(prepared);
  }
}
