package cutline.postgres;

import static cutline.postgres.Databases.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.reflect.Proxy;
import java.util.concurrent.SynchronousQueue;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A driver may wait forever, so the store must give up by itself. */
class UnresponsiveServerTest {

  @Test
  @Tag("endurance")
  void aStartGivesUpConnectingAfterAMinute() {
    DataSource unresponsive =
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (_, _, _) -> new SynchronousQueue<>().take());
    String reason =
        assertTimeoutPreemptively(
            TIMEOUT, () -> Databases.refusal(unresponsive, Schema.named("public"), "A"));
    assertThat(reason).contains("hasn't answered for 60 s");
  }
}
