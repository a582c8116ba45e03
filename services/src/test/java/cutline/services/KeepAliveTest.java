package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class KeepAliveTest {

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aDeadConnectionThatCannotBeClosedIsAbandoned() throws Exception {
    CompletableFuture<Boolean> abandoned = new CompletableFuture<>();
    Object blocked =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (self, method, arguments) -> method.getName().equals("isClosed") || abandoned.get());
    try (KeepAlive keepAlive = new KeepAlive(Database.HANDLER_TIMEOUT, () -> {}, () -> true)) {
      keepAlive.ifStuck(() -> abandoned.complete(true)).start((Connection) blocked);
      keepAlive.check(true);
      assertThat(abandoned).isDone();
    }
  }
}
