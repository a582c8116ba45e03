package cutline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The triggers that let a backup hold the writes of a busy application for a moment. */
public final class QuiesceScripts {

  private QuiesceScripts() {}

  /**
   * {@return SQL that adds the quiesce triggers to all tables that the user owns} Run it outside a
   * transaction.
   */
  public static String install() {
    return script("install-quiesce.sql");
  }

  /** {@return SQL that removes the quiesce triggers} Run it outside a transaction. */
  public static String remove() {
    return script("remove-quiesce.sql");
  }

  private static String script(String name) {
    try (InputStream in = requireNonNull(QuiesceScripts.class.getResourceAsStream(name))) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
