package cutline.servers;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Kafka brokers in JVMs of their own. When this process ends, they stop, too. */
public final class KafkaCluster implements Closeable {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  /** Forgets the process id, because another process may get it. */
  private static final String KILL =
      "[ -z \"$server\" ] || { kill -9 $server; wait $server; server=; }";

  private static final String CHECK_ALIVE =
      "kill -0 $server || { wait $server; echo \"Kafka exited with code $?\"; server=; false; }";

  /** The user's JVM options are meant for Cutline, and may clash with these. */
  private static final String JAVA =
      "env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "
          + "\"$2\" -Xmx400m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp \"$3\" ";

  private static final String START = JAVA + "kafka.Kafka server.properties & server=$!";

  @SuppressWarnings("InlineFormatString")
  private static final String SETTINGS =
      """
      process.roles=broker,controller
      node.id=%s
      controller.quorum.voters=%s
      listeners=PLAINTEXT://127.0.0.1:%s,SECOND://127.0.0.1:%s,CONTROLLER://127.0.0.1:%s
      controller.listener.names=CONTROLLER
      listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SECOND:PLAINTEXT,CONTROLLER:PLAINTEXT
      log.dirs=data
      log.cleaner.dedupe.buffer.size=2000000
      auto.create.topics.enable=false
      group.initial.rebalance.delay.ms=0
      default.replication.factor=%6$s
      min.insync.replicas=%7$s
      offsets.topic.replication.factor=%6$s
      offsets.topic.num.partitions=%6$s
      transaction.state.log.replication.factor=%6$s
      transaction.state.log.min.isr=%7$s
      transaction.state.log.num.partitions=1
      """;

  private record Broker(int port, int secondPort, ServerShell shell) {}

  private final List<Broker> brokers = new ArrayList<>();

  /** Starts brokers from this program's class path. */
  public KafkaCluster(int size, String settings) throws IOException {
    this(System.getProperty("java.class.path"), size, settings);
  }

  /** Adds {@code settings} to each broker's {@code server.properties}. */
  public KafkaCluster(String classPath, int size, String settings) throws IOException {
    List<Integer> controllers = Stream.generate(Ports::free).limit(size).toList();
    String voters =
        IntStream.range(0, size)
            .mapToObj(i -> i + "@127.0.0.1:" + controllers.get(i))
            .collect(Collectors.joining(","));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    for (int i = 0; i < size; i++) {
      Path directory = Files.createTempDirectory("cutline-kafka");
      Broker broker =
          new Broker(
              Ports.free(),
              Ports.free(),
              new ServerShell(directory, List.of(), KILL, java, classPath));
      brokers.add(broker);
      Files.writeString(
          directory.resolve("server.properties"),
          SETTINGS.formatted(
                  i, voters, broker.port, broker.secondPort, controllers.get(i), size, size / 2 + 1)
              + settings);
      broker.shell.run(
          JAVA
              + "kafka.tools.StorageTool format -t AAAAAAAAAAAAAAAAAAAAAQ -c server.properties && cp -R data empty");
    }
    wipe();
  }

  /** Kills all brokers, deletes their data, and starts them again. */
  public void wipe() throws IOException {
    for (Broker broker : brokers) {
      broker.shell.run(KILL + " && rm -r data && cp -R empty data");
    }
    for (Broker broker : brokers) {
      broker.shell.run(START);
    }
    for (Broker broker : brokers) {
      awaitListening(broker);
    }
  }

  public void kill(int broker) throws IOException {
    brokers.get(broker).shell.run(KILL);
  }

  public void start(int broker) throws IOException {
    brokers.get(broker).shell.run(START);
    awaitListening(brokers.get(broker));
  }

  private void awaitListening(Broker broker) throws IOException {
    long start = System.nanoTime();
    while (!Ports.isListening(broker.port)) {
      if (Thread.interrupted() || System.nanoTime() - start > START_TIMEOUT.toNanos()) {
        close();
        throw new IOException("Kafka did not start in time");
      }
      broker.shell.run("sleep 0.1; " + CHECK_ALIVE);
    }
  }

  /** Returns the value for {@code bootstrap.servers}. */
  public String address() {
    return brokers.stream()
        .map(broker -> "127.0.0.1:" + broker.port)
        .collect(Collectors.joining(","));
  }

  /**
   * Returns the first broker's port for the listener {@code SECOND}, which the settings may secure.
   */
  public int secondPort() {
    return brokers.getFirst().secondPort;
  }

  @Override
  public void close() throws IOException {
    for (Broker broker : brokers) {
      broker.shell.close();
    }
  }
}
