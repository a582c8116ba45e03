package cutline.cli.command;

import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

public final class ThisProgram {

  /**
   * The name of the main class. A reference to the class itself would make this package depend on
   * all commands.
   */
  private static final String MAIN = "cutline.cli.Main";

  private ThisProgram() {}

  /**
   * Returns the command line that runs this program in a new process. The new process gets this
   * JVM's flags; on Unix, only if this process was started with {@code -jar}.
   */
  public static List<String> command(List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(flags());
    command.add("-XX:+ExitOnOutOfMemoryError");
    command.addAll(List.of("-cp", System.getProperty("java.class.path", ""), MAIN));
    command.addAll(arguments);
    return command;
  }

  /** Returns the clone of Cutline's repository in which this program was built, if there is one. */
  public static Optional<Path> repository() {
    URL location = ThisProgram.class.getProtectionDomain().getCodeSource().getLocation();
    Path directory = Path.of(URI.create(location.toString())).resolveSibling("");
    return Optional.of(directory.resolve("../..").normalize())
        .filter(_ -> directory.endsWith("cli/target"));
  }

  private static List<String> flags() {
    if (Platform.IS_WINDOWS) { // Windows doesn't tell Java the arguments of a process.
      return ManagementFactory.getRuntimeMXBean().getInputArguments();
    }
    List<String> own = List.of(ProcessHandle.current().info().arguments().orElse(new String[0]));
    return own.subList(0, Math.max(0, own.indexOf("-jar")));
  }
}
