package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import cutline.servers.KafkaBroker;
import cutline.servers.PostgresCluster;
import cutline.services.Message;
import cutline.services.MessageHandler;
import cutline.services.Service;
import cutline.spring.Messages;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.PostPersist;
import jakarta.persistence.Transient;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.flyway.autoconfigure.FlywayConfigurationCustomizer;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionTemplate;

/** Whatever a handler does through Spring, each message takes effect once, or is set aside. */
class ListenersTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String TABLES =
      "CREATE TABLE effect (what text NOT NULL); CREATE TABLE audit (id bigint)";
  private static final List<String> BAD =
      List.of("commit twice", "hide an error", "roll back", "hide a rollback", "hide it in JPA");

  /** JPA calls back only when it writes the entity, which is normally during the commit. */
  @Entity(name = "audit")
  static class Audit {
    @Id long id;
    @Transient Runnable callback;

    @PostPersist
    void written() {
      callback.run();
    }
  }

  @EnableAutoConfiguration
  static class Careless implements MessageHandler {

    private final JdbcTemplate database;
    private final ApplicationEventPublisher events;
    private final TransactionTemplate transaction;
    @PersistenceContext private EntityManager entities;

    Careless(
        JdbcTemplate database, ApplicationEventPublisher events, TransactionTemplate transaction) {
      this.database = database;
      this.events = events;
      this.transaction = transaction;
    }

    @Override
    public void handle(Connection connection, String sender, Message message) {
      store(message.type());
      events.publishEvent(message);
      if (message.type().equals("commit twice")) {
        database.execute((ConnectionCallback<Boolean>) this::commitAnyway);
      } else if (message.type().equals("hide a rollback")) {
        transaction.executeWithoutResult(inner -> inner.setRollbackOnly());
      } else if (message.type().equals("hide it in JPA")) {
        Audit audit = new Audit();
        audit.callback = this::hideAnError;
        entities.persist(audit);
      } else if (message.type().equals("fail too late")) {
        registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public void afterCommit() {
                throw new StackOverflowError();
              }
            });
      }
    }

    private boolean commitAnyway(Connection connection) throws SQLException {
      try {
        connection.commit();
      } catch (SQLException e) {
        connection.rollback();
        store("second try");
        connection.commit();
      }
      return true;
    }

    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    void beforeCommit(Message message) {
      switch (message.type()) {
        case "roll back" -> database.execute("ROLLBACK");
        case "hide an error" -> hideAnError();
        default -> store("listener");
      }
    }

    private void hideAnError() {
      try {
        store(null);
      } catch (DataAccessException e) {
        // Hide the error, although PostgreSQL will now roll back instead of committing.
      }
    }

    @TransactionalEventListener
    void afterCommit(Message message) {
      TransactionTemplate next = new TransactionTemplate(transaction.getTransactionManager());
      next.setPropagationBehavior(PROPAGATION_REQUIRES_NEW);
      next.executeWithoutResult(status -> store("after " + message.type()));
    }

    private void store(String text) {
      database.update("INSERT INTO effect VALUES (?)", text);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void listenersAndTemplatesFollowTheRulesForHandlers(boolean usesJpa) throws Exception {
    List<String> bad = BAD.stream().filter(type -> usesJpa || !type.endsWith("JPA")).toList();
    try (PostgresCluster postgres = new PostgresCluster();
        KafkaBroker kafka = new KafkaBroker();
        ConfigurableApplicationContext application = start(postgres, kafka, usesJpa)) {
      JdbcTemplate database = application.getBean(JdbcTemplate.class);
      database.execute(TABLES);
      bad.forEach(type -> send(application, type));
      send(application, "good");
      Service service = application.getBean(Service.class);
      await().atMost(TIMEOUT).until(() -> service.status().unconfirmed() == 0);
      assertThat(database.queryForList("SELECT type FROM cutline.set_aside", String.class))
          .containsExactlyInAnyOrderElementsOf(bad);
      assertThat(database.queryForList("SELECT reason FROM cutline.set_aside", String.class))
          .filteredOn(reason -> reason.contains("current transaction is aborted"))
          .hasSize(usesJpa ? 2 : 1);
      assertThat(database.queryForList("SELECT what FROM effect", String.class))
          .containsExactlyInAnyOrder("good", "listener", "after good");
      database.execute("UPDATE cutline.set_aside SET type = 'fail too late', key = 'same'");
      assertThat(service.retry()).isEqualTo(bad.size());
    }
  }

  /** Otherwise, {@code status()} would commit the transaction in which it is called. */
  @Test
  void theLibraryRefusesADataSourceThatReturnsTheCurrentTransactionsConnection() {
    DataSource proxy = new TransactionAwareDataSourceProxy(new DriverManagerDataSource());
    DataSource wrapped = new DelegatingDataSource(proxy);
    Map<String, String> kafka = Map.of("bootstrap.servers", "127.0.0.1:1");
    assertThatThrownBy(() -> Service.start("a", wrapped, kafka, (connection, from, message) -> {}))
        .hasMessageContaining("pass the connection pool");
  }

  /** Spring registers listeners after it has created all beans, so they would miss the events. */
  @Test
  void messagesWaitUntilTheApplicationIsRunning() throws Exception {
    try (PostgresCluster postgres = new PostgresCluster();
        KafkaBroker kafka = new KafkaBroker();
        ConfigurableApplicationContext application = start(postgres, kafka, true, SlowBean.class)) {
      Service service = application.getBean(Service.class);
      await().atMost(TIMEOUT).until(() -> service.status().unconfirmed() == 0);
      JdbcTemplate database = application.getBean(JdbcTemplate.class);
      assertThat(database.queryForList("SELECT what FROM effect", String.class))
          .containsExactlyInAnyOrder("early", "listener", "after early");
    }
  }

  /** A pool without auto-commit would silently roll back such a message. */
  @Test
  void aMessageCannotBeSentAfterItsTransactionHasEnded() throws Exception {
    try (PostgresCluster postgres = new PostgresCluster();
        KafkaBroker kafka = new KafkaBroker();
        ConfigurableApplicationContext application = start(postgres, kafka, false)) {
      List<Throwable> refusals = new ArrayList<>();
      TransactionSynchronization late =
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
              throw new ArithmeticException();
            }

            @Override
            public void afterCompletion(int status) {
              for (int propagation :
                  List.of(PROPAGATION_REQUIRES_NEW, PROPAGATION_NESTED, PROPAGATION_REQUIRED)) {
                refusals.add(catchThrowable(() -> send(application, "late", propagation)));
              }
            }
          };
      TransactionTemplate transaction = application.getBean(TransactionTemplate.class);
      assertThatThrownBy(() ->
              transaction.executeWithoutResult(status -> registerSynchronization(late)))
          .isInstanceOf(ArithmeticException.class);
      assertThat(refusals.removeFirst()).isNull();
      assertThat(refusals)
          .hasSize(2)
          .allSatisfy(refusal -> assertThat(refusal).hasMessageContaining("has already ended"));
      send(application, "in time");
      TransactionTemplate other =
          new TransactionTemplate(new JdbcTransactionManager(application.getBean(DataSource.class)));
      other.setPropagationBehavior(PROPAGATION_REQUIRES_NEW);
      Runnable unwatched = () -> other.executeWithoutResult(status -> send(application, "other"));
      assertThatThrownBy(unwatched::run).hasMessageContaining("primary transaction manager");
      transaction.executeWithoutResult(status -> {
        assertThatThrownBy(unwatched::run).hasMessageContaining("primary transaction manager");
        send(application, "outer");
      });
    }
  }

  /** Messages that are sent after a commit would be lost. */
  @Test
  void theStarterRefusesATransactionManagerThatItCannotWatch() throws Exception {
    try (PostgresCluster postgres = new PostgresCluster();
        KafkaBroker kafka = new KafkaBroker()) {
      assertThatThrownBy(() -> start(postgres, kafka, true, Wrapper.class).close())
          .hasMessageContaining("without a wrapper");
    }
  }

  @Test
  void theStarterAcceptsTablesThatTheApplicationHasCreated() throws Exception {
    try (PostgresCluster postgres = new PostgresCluster();
        KafkaBroker kafka = new KafkaBroker();
        ConfigurableApplicationContext application =
            start(postgres, kafka, false, OwnMigration.class)) {
      assertThat(application.getBean(Service.class).status().stopped()).isNull();
    }
  }

  static class OwnMigration {
    @Bean
    FlywayConfigurationCustomizer ownMigration() {
      return flyway -> flyway.locations("classpath:cutline/services");
    }
  }

  static class Wrapper {
    @Bean
    PlatformTransactionManager transactionManager(DataSource database) {
      ProxyFactory wrapper = new ProxyFactory(new JdbcTransactionManager(database));
      wrapper.setInterfaces(PlatformTransactionManager.class);
      return (PlatformTransactionManager) wrapper.getProxy();
    }
  }

  /** Hibernate calls its own listeners before Spring knows that the transaction has ended. */
  @Test
  void hibernatesListenersCanSendOnlyBeforeTheCommit() throws Exception {
    try (PostgresCluster postgres = new PostgresCluster();
        KafkaBroker kafka = new KafkaBroker();
        ConfigurableApplicationContext application = start(postgres, kafka, true)) {
      JdbcTemplate database = application.getBean(JdbcTemplate.class);
      database.execute(TABLES);
      EntityManager entities = application.getBean(EntityManager.class);
      List<Throwable> refusals = new ArrayList<>();
      Audit audit = new Audit();
      audit.callback = () -> send(application, "in time");
      application.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
        entities.persist(audit);
        entities
            .unwrap(SessionImplementor.class)
            .getTransaction()
            .runAfterCompletion(
                outcome -> refusals.add(catchThrowable(() -> send(application, "late"))));
      });
      assertThat(refusals.getFirst()).hasMessageContaining("has already ended");
      await()
          .atMost(TIMEOUT)
          .until(() -> database.queryForList("TABLE effect", String.class).contains("in time"));
    }
  }

  /** Sends a message, and delays the application's start for long enough to receive it. */
  static class SlowBean {
    SlowBean(
        Service service, Messages messages, JdbcTemplate database, TransactionTemplate transaction) {
      assertThatThrownBy(service::retry).hasMessageContaining("is running");
      database.execute(TABLES);
      transaction.executeWithoutResult(
          status -> messages.send("careless", new Message("early", null, new byte[0])));
      await().atMost(TIMEOUT).until(() -> !database.queryForList("TABLE cutline.sent").isEmpty());
      await()
          .during(Duration.ofSeconds(5))
          .atMost(TIMEOUT)
          .until(() -> database.queryForList("TABLE cutline.received").isEmpty());
    }
  }

  private static void send(ConfigurableApplicationContext application, String type) {
    send(application, type, PROPAGATION_REQUIRED);
  }

  private static void send(
      ConfigurableApplicationContext application, String type, int propagation) {
    Message message = new Message(type, type, new byte[0]);
    Messages messages = application.getBean(Messages.class);
    TransactionTemplate transaction =
        new TransactionTemplate(application.getBean(PlatformTransactionManager.class));
    transaction.setPropagationBehavior(propagation);
    transaction.executeWithoutResult(status -> messages.send("careless", message));
  }

  private static ConfigurableApplicationContext start(
      PostgresCluster postgres, KafkaBroker kafka, boolean usesJpa, Class<?>... beanClasses)
      throws SQLException {
    postgres.execute("CREATE DATABASE careless");
    return new SpringApplicationBuilder(Careless.class)
        .sources(beanClasses)
        .web(WebApplicationType.NONE)
        .initializers(
            (GenericApplicationContext beans) -> {
              if (!usesJpa) {
                beans.registerBean(
                    "transactionManager",
                    JdbcTransactionManager.class,
                    () -> new JdbcTransactionManager(beans.getBean(DataSource.class)));
              }
            })
        .run(
            "--spring.application.name=careless",
            "--spring.flyway.locations=classpath:none",
            "--spring.jpa.hibernate.ddl-auto=none",
            "--spring.datasource.url=" + postgres.url("careless"),
            "--spring.datasource.username=" + PostgresCluster.USER,
            "--spring.kafka.bootstrap-servers=" + kafka.settings().get("bootstrap.servers"));
  }
}
