package cutline.peers.flink;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.stream.StreamSupport;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.configuration.BlobServerOptions;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.executiongraph.AccessExecutionGraph;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;

/**
 * Runs a Flink job in this JVM. Each branch has its own task manager, so that branches communicate
 * over TCP.
 */
final class Cluster implements AutoCloseable {

  /** Flink requires a checkpoint interval, but checkpoints are taken only on request. */
  private static final Duration NEVER = Duration.ofDays(365);

  private final MiniCluster cluster;
  private final JobID job;

  /** Starts the job, and waits until all its tasks are running. */
  Cluster(Configuration configuration, JobGraph graph) throws Exception {
    cluster =
        new MiniCluster(
            new MiniClusterConfiguration.Builder()
                .setConfiguration(configuration)
                .setNumTaskManagers(graph.getMaximumParallelism())
                .setNumSlotsPerTaskManager(1)
                .withRandomPorts()
                .build());
    try {
      cluster.start();
      job = cluster.submitJob(graph).get().getJobID();
      var _ =
          cluster
              .requestJobResult(job)
              .thenAccept(
                  result -> result.getSerializedThrowable().ifPresent(Throwable::printStackTrace));
      while (!runs(cluster.getExecutionGraph(job).get())) {
        Thread.sleep(20);
      }
    } catch (Exception e) {
      close();
      throw e;
    }
  }

  /** Returns the settings that all jobs share. */
  static Configuration configuration(String directory) {
    return new Configuration()
        .set(CoreOptions.TMP_DIRS, directory)
        .set(BlobServerOptions.STORAGE_DIRECTORY, directory)
        .set(StateBackendOptions.STATE_BACKEND, "hashmap")
        .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, NEVER)
        .set(RestartStrategyOptions.RESTART_STRATEGY, "none")
        .set(PipelineOptions.OBJECT_REUSE, true);
  }

  /** Takes a full checkpoint, and returns its location. */
  String checkpoint() throws InterruptedException, ExecutionException {
    return cluster.triggerCheckpoint(job).get();
  }

  @Override
  public void close() {
    cluster.closeAsync().join();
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
