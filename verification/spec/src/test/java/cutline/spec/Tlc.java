package cutline.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import tlc2.TLC;

/**
 * The result of running TLC, the model checker for TLA+. Each run has its own process, because TLC
 * keeps its state in static variables.
 *
 * @param finished whether TLC explored all states without finding an error
 * @param broken the name of the law that TLC found to be broken, if any
 */
record Tlc(String output, boolean finished, Optional<String> broken) {

  /** JVM options for a search that takes minutes. */
  private static final List<String> THOROUGH = List.of("-XX:+UseParallelGC");

  /** JVM options for a search that ends before it could benefit from optimized code. */
  private static final List<String> QUICK = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  private static final Path SCRATCH = Path.of("target", "tlc");
  private static final Pattern BROKEN =
      Pattern.compile("Error: (?:Invariant|Action property) (\\w+) is violated");

  /** Runs TLC until it has explored all states or found a broken law. */
  static Tlc exhaust(Configuration configuration, Duration timeout)
      throws IOException, InterruptedException, URISyntaxException {
    return run(configuration, timeout, THOROUGH);
  }

  /** Like {@link #exhaust}, but faster if TLC finds a broken law within seconds. */
  static Tlc find(Configuration configuration, Duration timeout)
      throws IOException, InterruptedException, URISyntaxException {
    return run(configuration, timeout, QUICK);
  }

  private static Tlc run(Configuration configuration, Duration timeout, List<String> machine)
      throws IOException, InterruptedException, URISyntaxException {
    Path scratch = SCRATCH.resolve(configuration.name());
    Files.createDirectories(scratch);
    Path file = Files.writeString(scratch.resolve("system.cfg"), configuration.text());
    Path log = scratch.resolve("output.txt");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(machine);
    command.addAll(
        List.of(
            "-Xmx1g",
            // TLC unpacks its own modules into this directory.
            "-Djava.io.tmpdir=" + scratch.toAbsolutePath(),
            "-cp",
            Path.of(TLC.class.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString(),
            TLC.class.getName(),
            "-workers",
            "2",
            // Don't report states without a next step as deadlocks. They are normal, because the
            // number of steps is limited.
            "-deadlock",
            "-metadir",
            scratch.resolve("states").toString(),
            "-config",
            file.toString(),
            configuration.model()));
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS))
          .as("TLC with %s ends within %s, see %s", configuration, timeout, log)
          .isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
    String output = Files.readString(log);
    Optional<String> broken =
        BROKEN.matcher(output).results().map((MatchResult result) -> result.group(1)).findFirst();
    boolean finished =
        process.exitValue() == 0
            && output.contains("Model checking completed. No error has been found.");
    return new Tlc(output, finished, broken);
  }
}
