package cutline.peers.flink;

import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.util.Collector;

/** Receives a branch's transfers, and keeps the balances of its accounts in Flink's keyed state. */
final class Credits extends KeyedProcessFunction<Integer, Integer, Void> {

  /** Set by {@link #open}, which Flink calls before it processes any transfer. */
  @SuppressWarnings("NullAway.Init")
  private transient ValueState<Long> balance;

  @Override
  public void open(OpenContext context) {
    balance = getRuntimeContext().getState(new ValueStateDescriptor<>("balance", Types.LONG));
  }

  @Override
  public void processElement(Integer account, Context context, Collector<Void> output)
      throws Exception {
    Long before = balance.value();
    balance.update((before == null ? 0 : before) + 1);
  }
}
