package cutline.peers.flink;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.StreamSupport;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.BlobServerOptions;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.core.execution.CheckpointType;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.executiongraph.AccessExecutionGraph;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Runs a bank as a Flink job. Each branch has its own task manager, so that branches communicate
 * over TCP. For each line on standard input, this program takes a checkpoint and prints its
 * duration in nanoseconds.
 */
public final class FlinkBank {

  /** Flink requires a checkpoint interval, but this program takes checkpoints only on request. */
  private static final Duration NEVER = Duration.ofDays(365);

  private FlinkBank() {}

  /**
   * Takes three arguments: the number of branches, the total number of accounts, and a working
   * directory.
   */
  @SuppressWarnings("try") // MiniCluster.close can throw InterruptedException.
  public static void main(String[] arguments) throws Exception {
    int branches = Integer.parseInt(arguments[0]);
    int accounts = Integer.parseInt(arguments[1]);
    Configuration configuration =
        new Configuration()
            .set(CoreOptions.TMP_DIRS, arguments[2])
            .set(BlobServerOptions.STORAGE_DIRECTORY, arguments[2])
            .set(StateBackendOptions.STATE_BACKEND, "hashmap")
            .set(CheckpointingOptions.CHECKPOINT_STORAGE, "jobmanager")
            .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, NEVER)
            .set(RestartStrategyOptions.RESTART_STRATEGY, "none")
            .set(PipelineOptions.OBJECT_REUSE, true);
    MiniClusterConfiguration machines =
        new MiniClusterConfiguration.Builder()
            .setConfiguration(configuration)
            .setNumTaskManagers(branches)
            .setNumSlotsPerTaskManager(1)
            .withRandomPorts()
            .build();
    try (MiniCluster cluster = new MiniCluster(machines);
        BufferedReader commands =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      cluster.start();
      JobID job = cluster.submitJob(graph(configuration, branches, accounts)).get().getJobID();
      while (!runs(cluster.getExecutionGraph(job).get())) {
        Thread.sleep(20);
      }
      while (commands.readLine() != null) {
        long started = System.nanoTime();
        var _ = cluster.triggerCheckpoint(job, CheckpointType.FULL).get();
        System.out.println(System.nanoTime() - started);
      }
    }
  }

  @SuppressWarnings("deprecation")
  private static JobGraph graph(Configuration configuration, int branches, int accounts) {
    StreamExecutionEnvironment environment =
        StreamExecutionEnvironment.getExecutionEnvironment(configuration);
    environment.setParallelism(branches);
    environment
        .addSource(new Transfers(accounts), "transfers", Types.INT)
        .keyBy(account -> account, Types.INT)
        .process(new Credits(), Types.VOID);
    return environment.getStreamGraph().getJobGraph();
  }

  private static boolean runs(AccessExecutionGraph graph) {
    if (graph.getFailureInfo() != null) {
      throw new IllegalStateException(graph.getFailureInfo().getExceptionAsString());
    }
    return graph.getState() == JobStatus.RUNNING
        && StreamSupport.stream(graph.getAllExecutionVertices().spliterator(), false)
            .allMatch(task -> task.getExecutionState() == ExecutionState.RUNNING);
  }
}
