package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.servers.PostgresCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the loops in Python and JavaScript that take messages from the inbox. */
class LoopsTest {

  private static final String INBOX =
      """
      ALTER TABLE %s ADD CHECK (CASE WHEN order_id = 1 THEN pg_terminate_backend(pg_backend_pid()) END);
      INSERT INTO cutline.inbox (sender, key, type, headers, payload, at, retry_at)
      SELECT '', key, '%s', '{}', '999', now() - interval '30 min', now() FROM generate_series(1, 2) key
      """;

  @Test
  void aMessageThatLosesTheConnectionIsPostponedForLonger(@TempDir Path directory) throws Exception {
    try (Shop shop = new Shop(directory)) {
      for (var service : Map.of("shipping", "parcel", "mail", "letter").entrySet()) {
        JdbcTemplate database = shop.database(service.getKey(), PostgresCluster.SERVICE);
        String type = service.getKey().equals("mail") ? "order-shipped" : "order-paid";
        database.execute(INBOX.formatted(service.getValue(), type));
        shop.start(service.getKey());
        String handled = "SELECT order_id FROM " + service.getValue();
        await()
            .atMost(Duration.ofMinutes(2))
            .until(() -> database.queryForList(handled, Long.class).equals(List.of(2L)));
        String isLater = "SELECT retry_at - at >= '1 hour' FROM cutline.inbox";
        assertThat(database.queryForList(isLater, Boolean.class)).containsExactly(true);
      }
    }
  }
}
