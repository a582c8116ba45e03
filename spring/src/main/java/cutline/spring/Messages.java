package cutline.spring;

import cutline.services.Message;
import cutline.services.Service;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** Sends messages to other services in Spring transactions. */
public class Messages {

  private static final boolean HAS_JPA =
      ClassUtils.isPresent(
          "org.springframework.orm.jpa.EntityManagerHolder", Messages.class.getClassLoader());

  /**
   * The end of this thread's innermost transaction. Spring still runs some listeners in an ended
   * transaction, where a message would be lost.
   */
  @SuppressWarnings("ThreadLocalUsage") // Each application has its own transactions.
  private final ThreadLocal<@Nullable End> innermost = new ThreadLocal<>();

  private final DataSource source;
  private final JdbcTemplate database;
  private final TransactionTemplate transaction;
  private final ResourceTransactionManager manager;

  Messages(DataSource source, PlatformTransactionManager transactions) {
    this.source = source;
    database = new JdbcTemplate(source);
    transaction = new TransactionTemplate(transactions);
    transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_MANDATORY);
    if (!(transactions instanceof ConfigurableTransactionManager configurable
        && transactions instanceof ResourceTransactionManager own)) {
      // Messages that are sent after the end of a transaction would be lost without an error.
      throw new IllegalStateException(
          "Cutline can't watch the transactions of %s: make Spring's manager for JDBC or JPA the primary transaction manager, without a wrapper"
              .formatted(transactions.getClass().getName()));
    }
    manager = own;
    configurable.addListener(new Listener());
  }

  private final class Listener implements TransactionExecutionListener {

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      if (failure == null
          && transaction.isNewTransaction()
          && TransactionSynchronizationManager.isSynchronizationActive()) {
        End end = new End(transaction, innermost.get());
        TransactionSynchronizationManager.registerSynchronization(end);
        innermost.set(end);
      }
    }

    /** Spring calls this method after all of the transaction's other listeners. */
    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
      End end = innermost.get();
      if (end != null && end.transaction.equals(transaction)) {
        innermost.set(end.outer);
      }
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
      afterCommit(transaction, failure);
    }
  }

  /** Notices the end of a transaction before any other listener does. */
  private final class End implements TransactionSynchronization {

    private final TransactionExecution transaction;
    private final @Nullable End outer;
    private final @Nullable Object connection = boundConnection();
    private boolean isReached;

    private End(TransactionExecution transaction, @Nullable End outer) {
      this.transaction = transaction;
      this.outer = outer;
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    /**
     * If an inner transaction has failed before its commit, Spring may not have called {@link
     * Listener}.
     */
    @Override
    public void resume() {
      innermost.set(this);
    }

    @Override
    public void afterCommit() {
      isReached = true;
    }

    @Override
    public void afterCompletion(int status) {
      isReached = true;
    }
  }

  /**
   * Sends a message as part of the current transaction. If the transaction is rolled back, the
   * message is never sent.
   *
   * @throws org.springframework.transaction.IllegalTransactionStateException if there is no
   *     transaction, or if the transaction has already ended, as in a {@code
   *     TransactionalEventListener} that runs after the commit
   * @throws IllegalStateException if the transaction doesn't use the service's data source, or if
   *     it wasn't begun by the application's primary transaction manager
   */
  public void send(String receiver, Message message) {
    End end = innermost.get();
    if (end != null && end.isReached) {
      throw alreadyEnded();
    }
    ConnectionCallback<Boolean> send =
        connection -> {
          Service.send(connection, receiver, message);
          return true;
        };
    transaction.execute(status -> {
      HandlerTransactions.requireTransactionIn(source);
      if (hasEndedInJpa()) {
        throw alreadyEnded();
      } else if (isBegunByOtherManager(end)) {
        throw new IllegalStateException(
            "send messages only in the primary transaction manager's transactions, and not in one that started before the Messages bean was created");
      }
      return database.execute(send);
    });
  }

  /** The {@link Listener} wouldn't notice the end of another manager's transaction. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isBegunByOtherManager(@Nullable End end) {
    Object connection = boundConnection();
    return !(connection instanceof SpringHandler.Holder)
        && (end == null || end.connection != connection);
  }

  private @Nullable Object boundConnection() {
    return TransactionSynchronizationManager.getResource(source);
  }

  /** Hibernate runs its listeners after the commit, but before Spring learns of the commit. */
  private boolean hasEndedInJpa() {
    return HAS_JPA
        && TransactionSynchronizationManager.getResource(manager.getResourceFactory())
            instanceof EntityManagerHolder holder
        && !holder.getEntityManager().getTransaction().isActive();
  }

  private static IllegalTransactionStateException alreadyEnded() {
    return new IllegalTransactionStateException(
        "the transaction has already ended: send the message before the commit, or in a new"
            + " transaction (REQUIRES_NEW)");
  }
}
