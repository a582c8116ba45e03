package cutline.spring;

import cutline.services.MessageHandler;
import cutline.services.Service;
import cutline.services.Status;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Objects;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.callback.Callback;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.flyway.autoconfigure.FlywayMigrationStrategy;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;

/** Starts a {@link Service} for an application that has a {@link MessageHandler}. */
@AutoConfiguration
@EnableConfigurationProperties(CutlineProperties.class)
public class CutlineAutoConfiguration {

  @Bean
  @Lazy(false) // It must see each transaction from its start.
  Messages cutlineMessages(DataSource database, PlatformTransactionManager transactions) {
    return new Messages(target(database), transactions);
  }

  /** Transaction managers use the proxy's target, too. */
  private static DataSource target(DataSource source) {
    return source instanceof TransactionAwareDataSourceProxy proxy
        ? Objects.requireNonNull(proxy.getTargetDataSource())
        : source;
  }

  @Bean
  @Lazy(false)
  @DependsOnDatabaseInitialization
  Service cutlineService(
      CutlineProperties properties,
      @Value("${spring.application.name:}") String application,
      ConfigurableApplicationContext context,
      DataSource source,
      PlatformTransactionManager transactions,
      MessageHandler handler)
      throws Exception {
    DataSource database = target(source);
    String name = properties.service();
    List<String> kafka =
        Binder.get(context.getEnvironment())
            .bind("spring.kafka.bootstrap-servers", Bindable.listOf(String.class))
            .orElse(List.of("localhost:9092"));
    return Service.start(
        name == null ? application : name,
        database,
        new HandlerTransactions(database, transactions, context),
        properties.kafka(String.join(",", kafka)),
        new SpringHandler(database, transactions, handler));
  }

  /** Creates Cutline's tables after the application's own, with a separate migration history. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(FlywayMigrationStrategy.class)
  static class Tables {

    @Bean
    @ConditionalOnMissingBean
    FlywayMigrationStrategy cutlineMigrations() {
      return application -> {
        application.migrate();
        // The tables may have been created by hand, or by one of the application's migrations.
        String baseline =
            new JdbcTemplate(application.getConfiguration().getDataSource())
                .queryForObject(
                    "SELECT count(*) FROM pg_tables WHERE schemaname = 'cutline' AND tablename = 'service'",
                    String.class);
        Flyway.configure()
            .configuration(application.getConfiguration())
            .locations("classpath:cutline/services")
            .table("cutline_history")
            .baselineOnMigrate(true)
            .baselineVersion(baseline)
            .javaMigrations()
            .callbacks(new Callback[0])
            .target("latest")
            .load()
            .migrate();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = "org.springframework.web.filter.OncePerRequestFilter")
  @Import(SnapshotHeader.class)
  static class Calls {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class ServiceHealth {

    @Bean
    HealthIndicator cutlineHealth(Service service) {
      return new AbstractHealthIndicator() {
        @Override
        protected void doHealthCheck(Health.Builder health) throws Exception {
          Status status = service.status();
          (status.stopped() == null ? health.up() : health.down()).withDetail("messages", status);
        }
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class ServiceMetrics {

    @Bean
    MeterBinder cutlineMetrics(Service service) {
      return new StatusMetrics(service);
    }
  }
}
