package cutline.peers.flink;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.util.Collector;

/** Receives a branch's transfers. Its state is the number of dollars received. */
final class Credits extends ProcessFunction<Integer, Void> implements CheckpointedFunction {

  /** All tasks run in this JVM, so they can share a counter. */
  static final LongAdder RECEIVED = new LongAdder();

  private long dollars;

  @SuppressWarnings("NullAway.Init") // Flink calls initializeState first.
  private transient ListState<Long> state;

  @Override
  public void processElement(Integer branch, Context context, Collector<Void> output) {
    dollars++;
    RECEIVED.increment();
  }

  @Override
  public void snapshotState(FunctionSnapshotContext context) throws Exception {
    state.update(List.of(dollars));
  }

  @Override
  public void initializeState(FunctionInitializationContext context) throws Exception {
    state =
        context
            .getOperatorStateStore()
            .getListState(new ListStateDescriptor<>("dollars", Types.LONG));
  }
}
