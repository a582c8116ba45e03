package cutline.backupdemo;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A jar that contains Kafka, and also PostgreSQL if this machine has none. Maven builds it on first
 * use, so the files come from the user's usual Maven repository.
 */
final class ServersJar {

  private static final String POM = "backup/servers/jar/pom.xml";

  private ServersJar() {}

  static Path in(Path repository) throws IOException, InterruptedException {
    boolean isWhole = !PostgresCluster.isInstalled();
    Path jar =
        repository.resolve("backup/servers/target").resolve(isWhole ? "servers.jar" : "kafka.jar");
    // The POMs name the servers' versions. A missing jar counts as older than both.
    if (Stream.of("pom.xml", POM)
        .anyMatch(
            pom -> repository.resolve(pom).toFile().lastModified() > jar.toFile().lastModified())) {
      System.err.printf(
          "Fetching %s …%n",
          isWhole ? "PostgreSQL and Kafka (about 30 MB)" : "Kafka (about 15 MB)");
      build(repository, jar, isWhole ? "-Ppostgresql" : "-P!postgresql");
    }
    return jar;
  }

  private static void build(Path repository, Path jar, String profile)
      throws IOException, InterruptedException {
    // No other process may see an incomplete jar.
    Path draft = jar.resolveSibling("servers-%d.jar".formatted(ProcessHandle.current().pid()));
    ProcessBuilder maven =
        new ProcessBuilder(
            "./mvnw",
            "-B",
            "-q",
            "-Dmaven.test.skip",
            "-Dservers.jar=" + draft,
            profile,
            "--file=" + POM,
            "package");
    maven
        .directory(repository.toFile())
        .redirectErrorStream(true)
        .environment()
        .put("JAVA_HOME", System.getProperty("java.home"));
    Process process = maven.start();
    try {
      List<String> output = process.inputReader(UTF_8).readAllLines();
      if (process.waitFor() != 0) {
        throw new IOException(
            "the servers can't be fetched: "
                + output.stream()
                    .filter(line -> line.startsWith("[ERROR]"))
                    .findFirst()
                    .orElse("Maven has failed"));
      }
      Files.move(draft, jar, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      process.destroy();
      Files.deleteIfExists(draft);
    }
  }
}
