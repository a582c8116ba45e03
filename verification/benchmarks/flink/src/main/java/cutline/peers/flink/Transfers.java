package cutline.peers.flink;

import java.util.SplittableRandom;
import org.apache.flink.streaming.api.functions.source.legacy.RichParallelSourceFunction;

/**
 * Sends a branch's transfers. Uses a deprecated API, because Flink's new source API would need five
 * times as much code.
 */
@SuppressWarnings("deprecation")
final class Transfers extends RichParallelSourceFunction<Integer> {

  /** The average number of payments from each branch to each account. */
  private static final int EACH = 100;

  private final int accounts;

  Transfers(int accounts) {
    this.accounts = accounts;
  }

  @Override
  public void run(SourceContext<Integer> output) throws InterruptedException {
    int branch = getRuntimeContext().getTaskInfo().getIndexOfThisSubtask();
    SplittableRandom random = new SplittableRandom(branch);
    for (int i = 0; i < accounts * EACH; i++) {
      synchronized (output.getCheckpointLock()) {
        output.collect(random.nextInt(accounts));
      }
    }
    // Keep this source running until Flink interrupts its thread at the end of the job.
    Thread.sleep(Long.MAX_VALUE);
  }

  @Override
  public void cancel() {}
}
