package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.postgres.SqlStatement;
import org.junit.jupiter.api.Test;

/** How statements are shown. */
class SqlStatementTest {

  @Test
  void aRejectionHidesAValueThatTheServerHasQuoted() {
    assertThat(
            SqlStatement.parse("ALTER ROLE app SET lc_time TO 'it''s'")
                .rejection("invalid value for parameter \"lc_time\": \"it's\""))
        .isEqualTo(
            "rejects ALTER ROLE app SET lc_time TO ... (invalid value for parameter \"lc_time\": ...)");
  }
}
