package cutline.peers.dbos;

import com.zaxxer.hikari.HikariDataSource;
import cutline.bench.RequestLoad;
import dev.dbos.transact.DBOS;
import dev.dbos.transact.config.DBOSConfig;
import dev.dbos.transact.context.WorkflowOptions;
import dev.dbos.transact.txstep.JdbcStepFactory;
import dev.dbos.transact.workflow.Workflow;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.sql.DataSource;

/** Each order is a workflow with its key as the id: a transaction, and then an ordinary step. */
public record DbosShop(DataSource database, DbosShop.Orders workflows) implements RequestLoad.Shop {

  private static final int CONNECTIONS = 32;

  /** DBOS makes a proxy of this. */
  public interface Orders {
    String order(int account) throws SQLException;
  }

  /** The workflow, which runs on its client's thread. */
  public record Steps(DBOS dbos, JdbcStepFactory transactions) implements Orders {

    @Override
    @Workflow
    public String order(int account) throws SQLException {
      transactions.txStep(
          (Connection connection) -> {
            try (var update =
                connection.prepareStatement(
                    "UPDATE accounts SET orders = orders + 1 WHERE id = ?")) {
              update.setInt(1, account);
              return update.executeUpdate();
            }
          },
          "count");
      return dbos.runStep(RequestLoad::charge, "charge");
    }
  }

  /** The argument is a JDBC URL. */
  static void main(String[] arguments) throws Exception {
    Logger.getLogger("").setLevel(Level.WARNING);
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(arguments[0]);
      pool.setMaximumPoolSize(CONNECTIONS);
      try (var connection = pool.getConnection();
          var statement = connection.createStatement()) {
        statement.execute("CREATE TABLE accounts (id int PRIMARY KEY, orders bigint NOT NULL)");
        statement.execute(
            "INSERT INTO accounts SELECT generate_series(0, %d), 0"
                .formatted(RequestLoad.ACCOUNTS));
      }
      try (DBOS dbos = new DBOS(DBOSConfig.defaults("shop").withDataSource(pool))) {
        Orders orders =
            dbos.registerProxy(Orders.class, new Steps(dbos, new JdbcStepFactory(dbos, pool)));
        dbos.launch();
        new RequestLoad(new DbosShop(pool, orders)).serve();
      }
    }
  }

  @Override
  public String order(String key, int account) throws SQLException {
    try (var _ = new WorkflowOptions(key).setContext()) {
      return workflows.order(account);
    }
  }

  @Override
  public long orders() throws SQLException {
    try (var connection = database.getConnection();
        var statement = connection.createStatement();
        var sum = statement.executeQuery("SELECT sum(orders) FROM accounts")) {
      return sum.next() ? sum.getLong(1) : 0;
    }
  }
}
