package cutline.backupdemo;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The jars of Kafka, and also of PostgreSQL if this machine has none. Maven downloads them on first
 * use, so they come from the user's usual Maven repository.
 */
public final class ServerJars {

  private static final String PREFIX = "class-path=";

  private ServerJars() {}

  public static String classPath(Path repository) throws IOException, InterruptedException {
    boolean hasPostgres = PostgresCluster.isInstalled();
    System.err.printf(
        "Fetching %s, unless already downloaded …%n",
        hasPostgres ? "Kafka (about 15 MB)" : "PostgreSQL and Kafka (about 30 MB)");
    ProcessBuilder maven =
        new ProcessBuilder(
            "./mvnw",
            "-B",
            "-q",
            "-Dmaven.test.skip",
            hasPostgres ? "-P!postgresql" : "-Ppostgresql",
            "--file=backup/servers/programs/pom.xml",
            "exec:exec",
            "-Dexec.executable=echo",
            "-Dexec.args=" + PREFIX + "%classpath");
    maven
        .directory(repository.toFile())
        .redirectErrorStream(true)
        .environment()
        .put("JAVA_HOME", System.getProperty("java.home"));
    Process process = maven.start();
    try {
      List<String> output = process.inputReader(UTF_8).lines().toList();
      if (process.waitFor() != 0) {
        throw new IOException(
            "the servers can't be fetched: "
                + output.stream()
                    .filter(line -> line.startsWith("[ERROR]"))
                    .findFirst()
                    .orElse("Maven has failed"));
      }
      // Maven and its JVM may print other lines, too.
      return output.stream()
          .filter(line -> line.startsWith(PREFIX))
          .findFirst()
          .orElseThrow()
          .substring(PREFIX.length());
    } finally {
      process.destroy();
    }
  }
}
