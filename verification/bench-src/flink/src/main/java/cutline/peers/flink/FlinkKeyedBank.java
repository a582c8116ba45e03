package cutline.peers.flink;

import cutline.bench.KeyedBank;
import cutline.bench.KeyedBank.Deposit;
import cutline.bench.KeyedBank.Totals;
import cutline.bench.KeyedLoad;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.configuration.ExternalizedCheckpointRetention;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;
import org.apache.flink.runtime.state.VoidNamespace;
import org.apache.flink.runtime.state.VoidNamespaceSerializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.source.legacy.RichParallelSourceFunction;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/** A Flink job that keeps its accounts in keyed state on the heap, and its checkpoints in files. */
public final class FlinkKeyedBank implements KeyedBank {

  /** With Flink's default of 100 ms, the wait for a full buffer would count as a pause. */
  private static final Duration BUFFER_TIMEOUT = Duration.ofMillis(10);

  private static final int KEY_GROUPS =
      KeyGroupRangeAssignment.computeDefaultMaxParallelism(BRANCHES);

  // All tasks run in this JVM, so they can share these.
  private static final List<BlockingQueue<List<Deposit>>> UNSENT =
      Stream.<BlockingQueue<List<Deposit>>>generate(LinkedBlockingQueue::new)
          .limit(BRANCHES)
          .toList();
  private static final LongAdder RESTORED_ACCOUNTS = new LongAdder();
  private static final LongAdder RESTORED_DOLLARS = new LongAdder();

  private final Configuration configuration;
  private final Cluster cluster;
  private String checkpoint = "";

  private FlinkKeyedBank(Path directory) throws Exception {
    configuration =
        Cluster.configuration(directory.toString())
            .set(CheckpointingOptions.CHECKPOINT_STORAGE, "filesystem")
            .set(
                CheckpointingOptions.CHECKPOINTS_DIRECTORY,
                "file:" + directory.resolve("checkpoints"))
            .set(
                CheckpointingOptions.EXTERNALIZED_CHECKPOINT_RETENTION,
                ExternalizedCheckpointRetention.RETAIN_ON_CANCELLATION)
            .set(ExecutionOptions.BUFFER_TIMEOUT, BUFFER_TIMEOUT)
            .set(
                PipelineOptions.GENERIC_TYPES,
                false); // Fails instead of using Kryo, which is slow.
    cluster = new Cluster(configuration, graph());
  }

  /** The arguments are the number of accounts and a working directory. */
  public static void main(String[] arguments) throws Exception {
    // SLF4J would warn that Cutline's jars contain a second provider.
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    FlinkKeyedBank bank = new FlinkKeyedBank(Path.of(arguments[1]).toAbsolutePath());
    try (var _ = bank.cluster) {
      new KeyedLoad(bank, Integer.parseInt(arguments[0])).serve();
    }
  }

  @SuppressWarnings("deprecation")
  private JobGraph graph() {
    StreamExecutionEnvironment environment =
        StreamExecutionEnvironment.getExecutionEnvironment(configuration);
    environment.setParallelism(BRANCHES);
    environment
        .addSource(new Deposits())
        .keyBy(Deposit::account, Types.STRING)
        .transform("accounts", Types.VOID, new Accounts());
    return environment.getStreamGraph().getJobGraph();
  }

  @Override
  public int branchOf(String account) {
    return KeyGroupRangeAssignment.assignKeyToParallelOperator(account, KEY_GROUPS, BRANCHES);
  }

  @Override
  public void send(int branch, List<Deposit> deposits) {
    UNSENT.get(branch).add(deposits);
  }

  @Override
  public void saveSnapshot() throws Exception {
    checkpoint = cluster.checkpoint();
    try (Stream<Path> files = Files.walk(Path.of(checkpoint.substring("file:".length())))) {
      for (Path file : files.toList()) {
        try (FileChannel channel = FileChannel.open(file)) {
          channel.force(true);
        }
      }
    }
  }

  @Override
  public Totals readSnapshot() throws Exception {
    Logger.getLogger("").setLevel(Level.SEVERE); // Flink warns about its own closed connections.
    cluster.close();
    JobGraph graph = graph();
    graph.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(checkpoint));
    try (var _ = new Cluster(configuration, graph)) {
      return new Totals(RESTORED_ACCOUNTS.sum(), RESTORED_DOLLARS.sum());
    }
  }

  @SuppressWarnings("deprecation") // See Transfers.
  private static final class Deposits extends RichParallelSourceFunction<Deposit> {
    @Override
    public void run(SourceContext<Deposit> output) throws InterruptedException {
      int self = getRuntimeContext().getTaskInfo().getIndexOfThisSubtask();
      while (true) {
        List<Deposit> deposits = UNSENT.get(self).take();
        synchronized (output.getCheckpointLock()) {
          deposits.forEach(output::collect);
        }
      }
    }

    @Override
    public void cancel() {}
  }

  private static final class Accounts extends AbstractStreamOperator<Void>
      implements OneInputStreamOperator<Deposit, Void> {
    @SuppressWarnings("NullAway.Init") // Flink calls open first.
    private transient ValueState<Account> account;

    @Override
    public void open() throws Exception {
      var descriptor = new ValueStateDescriptor<>("accounts", Account.class);
      account = getPartitionedState(descriptor);
      getKeyedStateBackend()
          .applyToAllKeys(
              VoidNamespace.INSTANCE,
              VoidNamespaceSerializer.INSTANCE,
              descriptor,
              (_, restored) -> {
                RESTORED_ACCOUNTS.increment();
                RESTORED_DOLLARS.add(restored.value().balance());
              });
    }

    @Override
    public void processElement(StreamRecord<Deposit> element) throws IOException {
      Deposit deposit = element.getValue();
      if (deposit.dollars() > 0) {
        account.update(deposit.addTo(account.value()));
      }
      KeyedLoad.arrived(deposit);
      KeyedLoad.committed(deposit); // Flink syncs nothing between checkpoints.
    }
  }
}
