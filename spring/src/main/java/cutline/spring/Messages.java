package cutline.spring;

import cutline.services.Message;
import cutline.services.Service;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionTemplate;

/** Sends messages to other services in Spring transactions. */
public class Messages {

  /**
   * Whether each of this thread's transactions has ended, innermost first. Spring still runs some
   * listeners in an ended transaction, where a message would be lost.
   */
  private final ThreadLocal<Deque<Boolean>> ended = ThreadLocal.withInitial(ArrayDeque::new);

  private final DataSource source;
  private final JdbcTemplate database;
  private final TransactionTemplate transaction;

  Messages(DataSource source, PlatformTransactionManager transactions) {
    this.source = source;
    database = new JdbcTemplate(source);
    transaction = new TransactionTemplate(transactions);
    transaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_MANDATORY);
    if (transactions instanceof ConfigurableTransactionManager manager) {
      manager.addListener(new Listener());
    }
  }

  private final class Listener implements TransactionExecutionListener {

    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      if (failure == null) {
        ended.get().push(false);
      }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
      ended.get().pop();
      ended.get().push(true);
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
      beforeCommit(transaction);
    }

    @Override
    public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {
      ended.get().pop();
    }

    @Override
    public void afterRollback(TransactionExecution transaction, @Nullable Throwable failure) {
      afterCommit(transaction, failure);
    }
  }

  /**
   * Sends a message as part of the current transaction. If the transaction is rolled back, the
   * message is never sent.
   *
   * @throws org.springframework.transaction.IllegalTransactionStateException if there is no
   *     transaction, or if the transaction has already ended, as in a {@code
   *     TransactionalEventListener} that runs after the commit
   * @throws IllegalStateException if the transaction doesn't use the service's database
   */
  public void send(String receiver, Message message) {
    if (Boolean.TRUE.equals(ended.get().peek())) {
      throw new IllegalTransactionStateException(
          "the transaction has already ended: send the message before the commit, or in a new"
              + " transaction (REQUIRES_NEW)");
    }
    ConnectionCallback<Boolean> send =
        connection -> {
          Service.send(connection, receiver, message);
          return true;
        };
    transaction.execute(status -> {
      HandlerTransactions.requireTransactionIn(source);
      return database.execute(send);
    });
  }
}
