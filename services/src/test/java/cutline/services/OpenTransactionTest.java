package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class OpenTransactionTest {

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    ClassLoader loader = OpenTransactionTest.class.getClassLoader();
    return type.cast(Proxy.newProxyInstance(loader, new Class<?>[] {type}, handler));
  }

  @Test
  void aConnectionIsReturnedToItsPoolIfAWrapperThrows() {
    List<String> calls = new ArrayList<>();
    Connection connection =
        proxy(
            Connection.class,
            (self, method, arguments) -> {
              calls.add(method.getName());
              throw new IllegalStateException("the circuit breaker is open");
            });
    DataSource pool = proxy(DataSource.class, (self, method, arguments) -> connection);
    assertThatThrownBy(() -> OpenTransaction.begin(pool)).hasMessageContaining("circuit breaker");
    assertThat(calls).endsWith("close");
  }
}
