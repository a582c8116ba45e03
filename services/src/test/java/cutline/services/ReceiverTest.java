package cutline.services;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class ReceiverTest extends ServiceFixture {

  /** For example, the pool may hand out a connection on which somebody has left a COPY open. */
  @Test
  void aReceiverThatIsStuckOutsideAHandlerIsReported() throws Exception {
    DataSource source = database("stuck-receiver");
    Service service = idle("stuck-receiver", source);
    Database database = new Database(source);
    Receiver receiver =
        new Receiver(
            service,
            database,
            new Cuts(service, database),
            ServiceFixture::store,
            new Retries(_ -> {}));
    Duration later = Receiver.now().plus(Receiver.STUCK_TIMEOUT).plusNanos(1);
    assertThat(receiver.blocked(later)).contains("stuck");

    execute(source, "UPDATE cutline.service SET relay_ready = false"); // Makes the run return.
    receiver.run();
    assertThat(receiver.blocked(later)).isNull();
  }
}
