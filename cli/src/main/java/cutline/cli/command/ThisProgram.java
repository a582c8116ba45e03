package cutline.cli.command;

import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Knows where the running program's code is, and how to start it again as a child process. */
public final class ThisProgram {

  /**
   * The name of the main class. A reference to the class itself would make this package depend on
   * all commands.
   */
  private static final String MAIN = "cutline.cli.Main";

  private ThisProgram() {}

  /**
   * Returns the command line that runs this program in a new process. The new process gets this
   * JVM's flags.
   */
  public static List<String> command(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path", ""), MAIN));
    command.addAll(List.of(arguments));
    return command;
  }

  /**
   * Opens all of this program's jars, so that it keeps its code if a build replaces them. The JVM
   * opens a jar when it first searches it, and a missing resource makes it search them all.
   */
  public static void openJars() {
    var _ = ClassLoader.getSystemResource("cutline/missing");
  }

  /** Returns the clone of Cutline's repository in which this program was built, if there is one. */
  public static Optional<Path> repository() {
    URL location = ThisProgram.class.getProtectionDomain().getCodeSource().getLocation();
    for (Path path = Path.of(URI.create(location.toString()));
        path != null;
        path = path.getParent()) {
      if (path.endsWith("cli/target")) {
        return Optional.of(path.resolve("../..").normalize());
      }
    }
    return Optional.empty();
  }
}
