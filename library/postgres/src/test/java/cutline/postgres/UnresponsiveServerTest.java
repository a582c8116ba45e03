package cutline.postgres;

import static cutline.postgres.Databases.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A driver may wait forever, so the store must give up by itself. */
class UnresponsiveServerTest {

  /**
   * Plays all of JDBC's interfaces for a session behind a pooler. One method waits until its
   * session is closed.
   */
  private static final class Driver implements InvocationHandler {
    private final String hangingMethod;
    private final AtomicBoolean hasRow = new AtomicBoolean();
    private final AtomicInteger queries = new AtomicInteger();

    Driver(String hangingMethod) {
      this.hangingMethod = hangingMethod;
    }

    <T> T as(Class<T> type) {
      return type.cast(
          Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, this));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
        throws SQLException {
      if (method.getName().equals(hangingMethod)) {
        awaitInterrupt();
      }
      return switch (method.getName()) {
        case "execute" -> {
          queries.incrementAndGet();
          hasRow.set(true);
          yield true;
        }
        case "next" -> hasRow.getAndSet(false);
        case "getColumnCount" -> 2;
        case "getObject" -> arguments[0].equals(1) ? (Object) 100 : (Object) false;
        case "getBackendPID" -> 200; // A pooler makes this up, so it isn't the server's 100.
        case "unwrap" -> as((Class<?>) arguments[0]);
        default -> method.getReturnType().isInterface() ? as(method.getReturnType()) : null;
      };
    }

    private static void awaitInterrupt() throws SQLException {
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        throw new SQLException("the session is closed", e);
      }
    }
  }

  /** A pool makes the second client wait for its connection, and PgBouncer for its first answer. */
  @ParameterizedTest
  @ValueSource(strings = {"getConnection", "execute"})
  void aSessionPoolerWithoutASecondSessionIsAccepted(String hangingMethod) throws SQLException {
    Driver answering = new Driver("none");
    DataSource unresponsive = new Driver(hangingMethod).as(DataSource.class);
    try (Session first = new Session(() -> false, new ServerWarnings(_ -> {}))) {
      first.connect(answering.as(DataSource.class), TIMEOUT);
      assertTimeoutPreemptively(TIMEOUT, () -> Poolers.requireOwnSession(first, unresponsive));
    }
    assertThat(answering.queries).as("one before the probe, and one after it").hasValue(2);
  }

  @Test
  @Tag("endurance")
  void aStartGivesUpConnectingAfterAMinute() {
    DataSource unresponsive = new Driver("getConnection").as(DataSource.class);
    String reason =
        assertTimeoutPreemptively(
            TIMEOUT, () -> Databases.refusal(unresponsive, Schema.named("public"), "A"));
    assertThat(reason).contains("hasn't answered for 60 s");
  }
}
