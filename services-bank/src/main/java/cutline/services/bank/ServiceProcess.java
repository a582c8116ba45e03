package cutline.services.bank;

import cutline.servers.KafkaBroker;
import cutline.servers.PostgresCluster;
import cutline.services.Service;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;

/**
 * Runs one instance of a service and one client in a separate process, so that tests can kill it.
 * The arguments are the service's name, its database's URL, Kafka's address, and the names of the
 * other services.
 */
public final class ServiceProcess {

  private ServiceProcess() {}

  public static Process start(
      Path log, String heap, String name, String url, KafkaBroker kafka, Collection<String> others)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                heap,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-D%s=%s"
                    .formatted(
                        PostgresCluster.PASSWORD_FILE,
                        System.getProperty(PostgresCluster.PASSWORD_FILE)),
                "-cp",
                System.getProperty("java.class.path"),
                ServiceProcess.class.getName(),
                name,
                url,
                "" + kafka.settings().get("bootstrap.servers")));
    command.addAll(others);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .start();
  }

  public static void main(String[] arguments) throws Exception {
    DataSource database = PostgresCluster.pool(arguments[1]);
    boolean isBatched = arguments[0].endsWith("1"); // Faults must hit both kinds of receivers.
    Service service = null;
    while (service == null) {
      try {
        service =
            ServiceBank.instance(
                arguments[0], database, Map.of("bootstrap.servers", arguments[2]), isBatched);
      } catch (Exception e) {
        System.out.println("can't start yet: " + e);
        Thread.sleep(200);
      }
    }
    List<String> others = List.of(arguments).subList(3, arguments.length);
    Load load = new Load();
    load.pause(Duration.ofMillis(2));
    ServiceBank.pay(service, database, others, load);
  }
}
