package cutline.peers.flink;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.flink.streaming.api.functions.source.legacy.RichParallelSourceFunction;

/**
 * Pays $1 to random other branches. It has no state, so that a checkpoint holds one number per
 * branch, as a snapshot does. Flink's new source API would need five times as much code.
 */
@SuppressWarnings("deprecation")
final class Transfers extends RichParallelSourceFunction<Integer> {

  /** Complete while the branches should pay. All tasks run in this JVM. */
  static volatile CompletableFuture<Boolean> started = new CompletableFuture<>();

  private final int burst;
  private final Duration interval;

  Transfers(int burst, Duration interval) {
    this.burst = burst;
    this.interval = interval;
  }

  /** Runs until Flink interrupts this thread at the end of the job. */
  @Override
  public void run(SourceContext<Integer> output) throws Exception {
    int self = getRuntimeContext().getTaskInfo().getIndexOfThisSubtask();
    int branches = getRuntimeContext().getTaskInfo().getNumberOfParallelSubtasks();
    while (started.get()) {
      for (long due = System.nanoTime(); started.isDone(); ) {
        synchronized (output.getCheckpointLock()) {
          for (int i = 0; i < burst; i++) {
            output.collect((self + ThreadLocalRandom.current().nextInt(1, branches)) % branches);
          }
        }
        due += interval.toNanos();
        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      }
    }
  }

  @Override
  public void cancel() {}
}
