package cutline.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.runtime.NodeConfig;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Tests when a process checks that no other has taken over its store. */
class OwnerCheckTest {

  private static final long INTERVAL = Duration.ofSeconds(3).toNanos();

  private final KeyedStateTest.Texts application = new KeyedStateTest.Texts();
  private boolean isRemote = true;
  private boolean isReplaced;
  private int checks;

  private final class Database implements Store {
    @Override
    public boolean isRemote() {
      return isRemote;
    }

    @Override
    public void checkOwner() throws StoreException {
      checks++;
      if (isReplaced) {
        throw new StoreException("replaced");
      }
    }

    @Override
    public void commit(Batch batch) {}

    @Override
    public void scan(String prefix, String from, int limit, BiConsumer<String, byte[]> visitor) {}

    @Override
    public void close() {}
  }

  private Engine<String, String> start() throws Exception {
    NodeConfig config = NodeConfig.of("system", "A", World.complete("A"), () -> 1);
    var node =
        new Engine<>(
            config,
            application,
            application,
            new Database(),
            (_, _) -> {},
            new NodeListener<String, String>() {},
            0);
    node.step(0);
    return node;
  }

  @Test
  void oneCheckServesAllReadsOfAStepAndACommitNeedsNone() throws Exception {
    var node = start();
    List<CompletableFuture<Integer>> reads =
        List.of(node.call(Need.NOTHING, _ -> 1), node.call(Need.NOTHING, _ -> 2));
    node.step(1);
    assertThat(reads).allMatch(CompletableFuture::isDone);
    assertThat(checks).isOne();
    var write = node.call(Need.NOTHING, _ -> application.state += "x");
    node.step(2);
    assertThat(write).isDone();
    assertThat(checks).isOne();
  }

  @Test
  void aReplacedProcessAnswersWithNeitherAResultNorAnException() throws Exception {
    var node = start();
    isReplaced = true;
    var read = node.call(Need.NOTHING, _ -> application.state);
    var failure = node.call(Need.NOTHING, _ -> Integer.parseInt("not a number"));
    node.step(1);
    assertThat(node.isHalted()).isTrue();
    assertThat(read).isNotDone();
    assertThat(failure).isNotDone();
  }

  @Test
  void anIdleProcessChecksRegularly() throws Exception {
    var node = start();
    node.step(INTERVAL - 1);
    assertThat(checks).isZero();
    assertThat(node.nextStep()).isEqualTo(INTERVAL);
    node.step(INTERVAL);
    assertThat(node.nextStep()).isEqualTo(2 * INTERVAL);
    isReplaced = true;
    node.step(2 * INTERVAL);
    assertThat(node.isHalted()).isTrue();
  }

  @Test
  void aLocalStoreIsNeverChecked() throws Exception {
    isRemote = false;
    var node = start();
    var read = node.call(Need.NOTHING, _ -> 1);
    node.step(INTERVAL);
    assertThat(read).isDone();
    assertThat(checks).isZero();
    assertThat(node.nextStep()).isEqualTo(Long.MAX_VALUE);
  }
}
