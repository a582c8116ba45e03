package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandlerConnectionTest {

  private final List<Object> passedOn = new ArrayList<>();

  private void prepare(String sql) throws SQLException {
    Object driver =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (_, method, arguments) -> {
              if (method.getName().equals("isClosed")) {
                return true; // There is no real connection behind this one.
              }
              passedOn.add(arguments[0]);
              return null;
            });
    try (HandlerConnection own = new HandlerConnection((Connection) driver, false)) {
      own.connection().prepareStatement(sql);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ROLLBACK /* x */ TO s",
        "rollback work -- x\n to s",
        "SET/**/LOCAL jit = off",
        "SELECT '; COMMIT', E'\\'; COMMIT', 1 AS \"; COMMIT\" -- ; COMMIT",
        "SELECT 1 /* /* */ ; COMMIT */",
        "SELECT 'that\\'s all; end of order'",
        "SELECT 'C:\\', '; end'",
        "SELECT 'C:\\'; SELECT 1; SELECT 'x; end'",
        "DO $a$ BEGIN PERFORM $$;$$; END $a$",
        "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END"
      })
  void harmlessStatementsMayLookLikeForbiddenOnes(String sql) throws SQLException {
    prepare(sql);
    assertThat(passedOn).containsExactly(sql);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ROLLBACK -- TO s",
        "CLOSE /* x */ ALL",
        "PREPARE/**/TRANSACTION 'x'",
        "SET /* LOCAL */ jit = off",
        "/* /* */ */ ROLLBACK",
        "SELECT 1; CLOSE ALL",
        "SELECT 'C:\\', 1 AS a$b$, $1; commit -- $b$",
        "SET LOCAL jit = off; SET search_path = x",
        "SET local.tenant = 1",
        "SET \"search_path\" = local",
        "SELECT begin, atomic FROM period; COMMIT",
        "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT 1; END; END"
      })
  void nothingHidesAForbiddenStatement(String sql) {
    assertThatThrownBy(() -> prepare(sql)).hasMessageContaining("a message handler must");
    assertThat(passedOn).isEmpty();
  }
}
