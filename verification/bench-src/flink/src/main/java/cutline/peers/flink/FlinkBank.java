package cutline.peers.flink;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Runs a bank as a Flink job. It answers each command on standard input with a number: {@code
 * checkpoint} with its duration in nanoseconds, and {@code start}, {@code stop} and {@code
 * received} with the number of transfers received.
 */
public final class FlinkBank {

  private FlinkBank() {}

  /**
   * The arguments are the number of branches, the transfers in a burst, the interval between
   * bursts, and a working directory.
   */
  public static void main(String[] arguments) throws Exception {
    int branches = Integer.parseInt(arguments[0]);
    Transfers transfers =
        new Transfers(Integer.parseInt(arguments[1]), Duration.parse(arguments[2]));
    Configuration configuration =
        Cluster.configuration(arguments[3])
            .set(CheckpointingOptions.CHECKPOINT_STORAGE, "jobmanager");
    try (Cluster cluster = new Cluster(configuration, graph(configuration, branches, transfers));
        BufferedReader commands =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      for (String command = commands.readLine(); command != null; command = commands.readLine()) {
        long start = System.nanoTime();
        switch (command) {
          case "checkpoint" -> cluster.checkpoint();
          case "start" -> Transfers.started.complete(true);
          case "stop" -> Transfers.started = new CompletableFuture<>();
          default -> {}
        }
        System.out.println(
            command.equals("checkpoint") ? System.nanoTime() - start : Credits.RECEIVED.sum());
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
}
