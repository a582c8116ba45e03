package cutline.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.runtime.contract.End;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

class TlsLimitsTest {

  @Test
  void aWaitingTaskIsDroppedWithItsConnection() {
    TlsTasks tasks = new TlsTasks();
    Semaphore busy = new Semaphore(0);
    List<String> ran = new CopyOnWriteArrayList<>();
    EmbeddedChannel abandoned = new EmbeddedChannel();
    tasks.of(new EmbeddedChannel()).execute(busy::acquireUninterruptibly);
    tasks.of(abandoned).execute(() -> ran.add("before closing"));
    abandoned.finishAndReleaseAll();
    tasks.of(abandoned).execute(() -> ran.add("after closing"));
    tasks.of(new EmbeddedChannel()).execute(() -> ran.add("open"));
    busy.release();
    await().atMost(End.TIMEOUT).until(() -> ran.contains("open"));
    assertThat(ran).containsExactly("open");
  }

  @Test
  void anEndlessHandshakeIsRejected() {
    EmbeddedChannel channel = new EmbeddedChannel(new TlsOnly());
    channel.writeInbound(Unpooled.buffer().writeByte(22), Unpooled.buffer().writeZero(65_535));
    assertThatThrownBy(() -> channel.writeInbound(Unpooled.buffer().writeZero(1)))
        .hasMessageContaining("longer than 64 KiB");
    channel.finishAndReleaseAll();
  }
}
