package cutline.peers.flink;

import java.util.concurrent.CompletableFuture;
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
 * over TCP. It answers each command on standard input with a number: {@code checkpoint} with its duration in nanoseconds, and {@code start}, {@code stop} and {@code received} with the number of transfers received.
 */
public final class FlinkBank {

  /** Flink requires a checkpoint interval, but this program takes checkpoints only on request. */
  private static final Duration NEVER = Duration.ofDays(365);

  private FlinkBank() {}

  /**
   * The arguments are the number of branches, the transfers in a burst, the interval between bursts, and a working directory.
   */
  @SuppressWarnings("try") // MiniCluster.close can throw InterruptedException.
  public static void main(String[] arguments) throws Exception {
    int branches = Integer.parseInt(arguments[0]);
    Transfers transfers = new Transfers(Integer.parseInt(arguments[1]), Duration.parse(arguments[2]));
    Configuration configuration =
        new Configuration()
            .set(CoreOptions.TMP_DIRS, arguments[3])
            .set(BlobServerOptions.STORAGE_DIRECTORY, arguments[3])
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
      JobID job = cluster.submitJob(graph(configuration, branches, transfers)).get().getJobID();
      while (!runs(cluster.getExecutionGraph(job).get())) {
        Thread.sleep(20);
      }
      for (String command = commands.readLine(); command != null; command = commands.readLine()) {
long start = System.nanoTime();
switch (command) {
case "checkpoint" -> cluster.triggerCheckpoint(job, CheckpointType.FULL).get();
case "start" -> Transfers.started.complete(true);
case "stop" -> Transfers.started = new CompletableFuture<>();
default -> {}
}
System.out.println(command.equals("checkpoint") ? System.nanoTime() - start : Credits.RECEIVED.sum());
      }
    }
  }

  @SuppressWarnings("deprecation")
  private static JobGraph graph(Configuration configuration, int branches, Transfers transfers) {
    StreamExecutionEnvironment environment =
        StreamExecutionEnvironment.getExecutionEnvironment(configuration);
    environment.setParallelism(branches);
    environment
        .addSource(transfers, "transfers", Types.INT)
        .partitionCustom((Integer branch, int _) -> branch, branch -> branch)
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
