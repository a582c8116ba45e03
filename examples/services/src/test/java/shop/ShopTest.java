package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import cutline.servers.KafkaBroker;
import cutline.servers.PostgresCluster;
import cutline.services.Message;
import cutline.services.Service;
import cutline.services.ServiceSnapshots;
import cutline.services.ServiceSnapshots.Taken;
import cutline.spring.Messages;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.boot.webmvc.autoconfigure.error.ErrorMvcAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.server.ResponseStatusException;
import shop.orders.OrdersApplication;
import shop.payments.PaymentsApplication;

@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ShopTest {

  private static final int BACKUPS = 20;
  private static final int CUSTOMERS = 4;

  private static PostgresCluster postgres;
  private static KafkaBroker kafka;
  private static ConfigurableApplicationContext payments;
  private static ConfigurableApplicationContext orders;
  private static ServiceSnapshots snapshots;

  private final RestClient client = RestClient.create();
  private final AtomicInteger placed = new AtomicInteger();
  private volatile boolean isOpen = true;

  @BeforeAll
  static void start() throws Exception {
    postgres = new PostgresCluster();
    kafka = new KafkaBroker();
    String noErrorPage =
        "spring.autoconfigure.exclude=" + ErrorMvcAutoConfiguration.class.getName();
    payments = start(PaymentsApplication.class, "payments", noErrorPage);
    orders = start(OrdersApplication.class, "orders", "payments.url=" + url(payments));
    snapshots =
        new ServiceSnapshots(
            kafka.settings(),
            Map.of(
                "orders",
                orders.getBean(DataSource.class),
                "payments",
                payments.getBean(DataSource.class)));
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable each : Arrays.asList(snapshots, orders, payments, kafka, postgres)) {
      if (each != null) {
        each.close();
      }
    }
  }

  @Test
  void eachOrderIsPaidOnceAndAllBackupsMatch() throws Exception {
    List<Future<?>> customers = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(CUSTOMERS)) {
      try {
        for (int i = 0; i < CUSTOMERS; i++) {
          customers.add(threads.submit(() -> buy(url(orders) + "/orders")));
        }
        for (int i = 0; i < BACKUPS; i++) {
          assertMatches(snapshot());
        }
      } finally {
        isOpen = false;
      }
    }
    for (Future<?> customer : customers) {
      customer.get();
    }

    DataSource ordered = orders.getBean(DataSource.class);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> ids(ordered, "SELECT id FROM orders WHERE paid = 0").isEmpty());
    assertThat(ids(ordered, "SELECT id FROM orders WHERE paid = 1"))
        .hasSize(placed.get())
        .containsExactlyInAnyOrderElementsOf(
            ids(payments.getBean(DataSource.class), "SELECT order_id FROM payment"));
    assertThat(client.get().uri(url(orders) + "/actuator/health").retrieve().body(String.class))
        .contains("\"setAside\":0");
    Gauge setAside = orders.getBean(MeterRegistry.class).get("cutline.messages.set.aside").gauge();
    await().atMost(Duration.ofMinutes(1)).until(() -> setAside.value() == 0);
  }

  @Test
  void aMessageCannotBeSentAfterTheCommit() {
    Messages messages = orders.getBean(Messages.class);
    TransactionTemplate transaction =
        new TransactionTemplate(orders.getBean(PlatformTransactionManager.class));
    TransactionSynchronization late =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            messages.send("payments", new Message("late", null, new byte[0]));
          }
        };
    assertThatThrownBy(() ->
            transaction.executeWithoutResult(
                status -> TransactionSynchronizationManager.registerSynchronization(late)))
        .hasMessageContaining("REQUIRES_NEW");
  }

  @Test
  void everyAnswerNamesTheLatestKnownSnapshot() throws Exception {
    String number = "1." + snapshot().number();
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    Service callee = payments.getBean(Service.class);
    server.createContext("/", call -> JdkHttp.answer(callee, call, () -> new byte[0]));
    server.start();
    String withoutSpring = "http://127.0.0.1:" + server.getAddress().getPort();
    try (HttpClient caller = HttpClient.newHttpClient()) {
      for (String url : List.of(withoutSpring, url(payments) + "/payments/0")) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).DELETE();
        assertThat(JdkHttp.call(orders.getBean(Service.class), caller, request).headers().map())
            .hasEntrySatisfying(
                Service.HEADER,
                values -> assertThat(values).singleElement().asString().startsWith(number + "."));
      }
    } finally {
      server.stop(0);
    }
  }

  @RestController
  static class Later {
    @GetMapping("/later")
    Callable<String> later() {
      return () -> "answer";
    }

    @GetMapping("/fail/{status}")
    String fail(@PathVariable("status") int status) {
      throw status == 500
          ? new IllegalStateException("planned failure")
          : new ResponseStatusException(HttpStatus.valueOf(status));
    }

    @GetMapping("/careless/{status}")
    String failAndContinue(@PathVariable("status") int status, HttpServletResponse reply)
        throws IOException {
      reply.sendError(status);
      reply.sendError(503);
      return "too late";
    }

    @GetMapping("/later/{status}")
    Callable<String> failLater(@PathVariable("status") int status) {
      return () -> fail(status);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "fail, 409",
    "fail, 500",
    "later, 409",
    "later, 500",
    "missing, 404",
    "careless, 401"
  })
  void anErrorHasTheHeaderWithOrWithoutAnErrorPage(String path, int status) {
    for (ConfigurableApplicationContext service : List.of(orders, payments)) {
      ResponseEntity<String> answer =
          client
              .get()
              .uri(url(service) + "/" + path + "/" + status)
              .header(Service.HEADER, "1.0")
              .retrieve()
              .onStatus(reply -> true)
              .toEntity(String.class);
      assertThat(answer.getStatusCode().value()).isEqualTo(status);
      assertThat(answer.getBody())
          .contains((service == orders ? "\"status\":" : "Status ") + status);
      assertThat(answer.getHeaders().get(Service.HEADER)).hasSize(1);
    }
  }

  @Test
  void anAsynchronousAnswerHasItsBodyAndTheHeader() {
    ResponseEntity<String> answer =
        client
            .get()
            .uri(url(payments) + "/later")
            .header(Service.HEADER, "1.0")
            .retrieve()
            .toEntity(String.class);
    assertThat(answer.getBody()).isEqualTo("answer");
    assertThat(answer.getHeaders().getFirst(Service.HEADER)).isNotNull();
  }

  /** Replies by itself, as a filter does that recognizes a repeated request. */
  @Order(1)
  static class Replay implements Filter {
    @Override
    public void doFilter(ServletRequest request, ServletResponse reply, FilterChain chain)
        throws IOException, ServletException {
      if (request.getParameter("repeated") == null) {
        chain.doFilter(request, reply);
      }
    }
  }

  @Test
  void anAnswerFromAnotherFilterHasTheHeader() {
    ResponseEntity<Void> answer =
        client
            .get()
            .uri(url(payments) + "/later?repeated=yes")
            .header(Service.HEADER, "1.0")
            .retrieve()
            .toBodilessEntity();
    assertThat(answer.getHeaders().getFirst(Service.HEADER)).isNotNull();
  }

  private static ConfigurableApplicationContext start(
      Class<?> application, String name, String setting) throws SQLException {
    postgres.execute("CREATE DATABASE " + name);
    return new SpringApplicationBuilder(application, Later.class, Replay.class)
        .properties("spring.config.name=" + name)
        .run(
            "--server.port=0",
            "--spring.datasource.url=" + postgres.url(name),
            "--spring.datasource.username=" + PostgresCluster.USER,
            "--spring.kafka.bootstrap-servers=" + kafka.settings().get("bootstrap.servers"),
            "--" + setting);
  }

  private static String url(ConfigurableApplicationContext application) {
    return "http://127.0.0.1:"
        + ((WebServerApplicationContext) application).getWebServer().getPort();
  }

  /** Places orders, and cancels each order as soon as it has been paid. */
  private void buy(String orders) {
    while (isOpen) {
      String order = client.post().uri(orders + "?cents=999").retrieve().body(String.class);
      placed.incrementAndGet();
      boolean isCancelled = false;
      while (!isCancelled && isOpen) {
        isCancelled =
            client
                .delete()
                .uri(orders + "/" + order)
                .exchange((request, reply) -> reply.getStatusCode().is2xxSuccessful());
      }
    }
  }

  /** Retries until a snapshot is complete, because a service may still be starting. */
  private static Taken snapshot() throws Exception {
    Taken taken;
    do {
      taken = snapshots.take(true);
    } while (!taken.reasons().isEmpty());
    return taken;
  }

  /**
   * Asserts that every payment has an order, every paid order a payment, and every cancelled order
   * a refund.
   */
  private static void assertMatches(Taken taken) {
    try (SingleConnectionDataSource ordered = pinned(taken, "orders");
        SingleConnectionDataSource paid = pinned(taken, "payments")) {
      assertThat(ids(ordered, "SELECT id FROM orders"))
          .containsAll(ids(paid, "SELECT order_id FROM payment"));
      assertThat(ids(paid, "SELECT order_id FROM payment"))
          .containsAll(ids(ordered, "SELECT id FROM orders WHERE paid > 0"));
      assertThat(ids(paid, "SELECT order_id FROM payment WHERE refunded"))
          .containsAll(ids(ordered, "SELECT id FROM orders WHERE cancelled"));
    }
  }

  /** Opens a service's database as of the snapshot, with the contents that a backup would have. */
  private static SingleConnectionDataSource pinned(Taken taken, String service) {
    SingleConnectionDataSource database =
        new SingleConnectionDataSource(postgres.url(service), PostgresCluster.USER, null, true);
    database.setAutoCommit(false);
    JdbcTemplate transaction = new JdbcTemplate(database);
    transaction.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    transaction.execute(
        "SET TRANSACTION SNAPSHOT '%s'".formatted(taken.parts().get(service).exported()));
    return database;
  }

  private static List<Long> ids(DataSource database, String sql) {
    return new JdbcTemplate(database).queryForList(sql, Long.class);
  }
}
