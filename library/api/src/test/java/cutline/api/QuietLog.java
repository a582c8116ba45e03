package cutline.api;

import java.util.logging.ConsoleHandler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.MemoryHandler;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Prints the nodes' log only if a test fails, because the tests provoke errors on purpose. */
final class QuietLog implements BeforeEachCallback, AfterEachCallback {

  private final Logger logger = Logger.getLogger("cutline");
  private final MemoryHandler recent = new MemoryHandler(new ConsoleHandler(), 100, Level.OFF);

  @Override
  public void beforeEach(ExtensionContext test) {
    logger.setUseParentHandlers(false);
    logger.addHandler(recent);
  }

  @Override
  public void afterEach(ExtensionContext test) {
    logger.removeHandler(recent);
    logger.setUseParentHandlers(true);
    test.getExecutionException().ifPresent(_ -> recent.push());
  }
}
