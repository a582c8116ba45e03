package cutline.netty;

import java.io.IOException;
import java.lang.System.Logger.Level;

/** Logs errors that are bugs in this process, and not a peer's fault. */
public final class OwnFault {

  static final System.Logger LOG = System.getLogger("cutline.netty");

  private OwnFault() {}

  static void log(String remote, Throwable cause) {
    LOG.log(
        Level.ERROR, "because of a bug, this process closed the connection to " + remote, cause);
  }

  /** Logs an error, unless it is an {@link IOException}, which comes from the network or TLS. */
  public static void logUnlessNetwork(String remote, Throwable cause) {
    if (!(cause instanceof IOException)) {
      log(remote, cause);
    }
  }
}
