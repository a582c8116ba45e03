package cutline.services;

import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Writes to the library's log, and never throws. */
final class Log {

  private static final System.Logger LOGGER = System.getLogger(Service.class.getName());

  private Log() {}

  static void write(Level level, String sentence, @Nullable Throwable cause) {
    try {
      LOGGER.log(level, sentence, cause);
    } catch (RuntimeException | Error e) {
      // A logger may throw, for example if its disk is full. That must not stop the caller's work.
    }
  }

  static void warn(String sentence) {
    write(Level.WARNING, sentence, null);
  }
}
