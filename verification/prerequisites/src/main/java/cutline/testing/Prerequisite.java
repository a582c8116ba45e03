package cutline.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Declares that a test needs more than a JDK. If the prerequisite is missing, the test is skipped,
 * {@code ./mvnw} says what to install, and CI fails. Add new packages to {@code .ci/packages}.
 */
public final class Prerequisite {

  static final class MissingException extends TestAbortedException {
    final String debianPackage;

    MissingException(String debianPackage) {
      super(debianPackage + " is not installed");
      this.debianPackage = debianPackage;
    }
  }

  private Prerequisite() {}

  /** Returns a program on the PATH, or skips the test. */
  public static Path program(String name, String debianPackage) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(directory -> Path.of(directory, name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .orElseThrow(() -> new MissingException(debianPackage));
  }

  /** Skips the test unless {@code isInstalled}. Use this for programs that aren't on the PATH. */
  public static void require(boolean isInstalled, String debianPackage) {
    if (!isInstalled) {
      throw new MissingException(debianPackage);
    }
  }
}
