package cutline.cli.scenario;

import cutline.bank.config.ConfigurationException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.UsageErrors;
import cutline.operations.log.OutputFiles;
import cutline.simulation.scenario.CourseScenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Random;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "generate",
    description = {
      "Generates tests for the snapshot assignment of Princeton's COS418.",
      "Each test is a scenario with the snapshots that a correct solution takes."
    },
    mixinStandardHelpOptions = true)
public final class GenerateCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "DIR", description = "A new directory for the tests.")
  private Path directory = Path.of("");

  @Option(
      names = "--count",
      paramLabel = "N",
      defaultValue = "40",
      description = "Number of tests (default: ${DEFAULT-VALUE}).")
  private int count;

  @Override
  public Integer call() throws ConfigurationException {
    UsageErrors.require(spec, count >= 1, "--count must be at least 1");
    if (Files.exists(directory)) {
      throw new ConfigurationException(directory + " already exists; choose a new directory");
    }
    OutputFiles.directory(directory);
    Random random = new SecureRandom();
    for (int number = 1; number <= count; number++) {
      CourseScenario scenario = CourseScenario.draw(random);
      Path name = directory.resolve("%02d".formatted(number));
      OutputFiles.write(Path.of(name + ".top"), scenario.topology());
      OutputFiles.write(Path.of(name + ".events"), scenario.events());
      for (int snapshot = 0; snapshot < scenario.snapshots().size(); snapshot++) {
        OutputFiles.write(
            Path.of("%s.%d.snap".formatted(name, snapshot)), scenario.snapshots().get(snapshot));
      }
    }
    System.err.printf("Wrote %,d test%s to %s%n", count, count == 1 ? "" : "s", directory);
    return ExitCode.OK;
  }
}
