package cutline.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Appends a line for each test that lacks a program to the file in the system property {@code
 * cutline.skipped}. The line has the test's class, a tab, and the missing {@link Prerequisite}.
 * {@code ./mvnw} and {@code .ci/run} read this file.
 */
public final class SkippedTests implements TestExecutionListener {

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String file = System.getProperty("cutline.skipped");
    if (file == null
        || !(result.getThrowable().orElse(null) instanceof Prerequisite.MissingException missing)) {
      return;
    }
    // The id starts with the engine, followed by the outermost class.
    String testClass = test.getUniqueIdObject().getSegments().get(1).getValue();
    try {
      Files.createDirectories(Path.of(file).resolveSibling(""));
      Files.writeString(
          Path.of(file),
          testClass + "\t" + missing.debianPackage + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
