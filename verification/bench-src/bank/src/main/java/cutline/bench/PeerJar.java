package cutline.bench;

import cutline.cli.command.ThisProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Finds the programs that Cutline is compared with, which only the profile {@code peers} builds.
 */
final class PeerJar {

  private PeerJar() {}

  /** Returns a peer's jar. If it is missing, says how to build it, and returns {@code null}. */
  static @Nullable Path find(String peer) {
    String module = "verification/bench-src/" + peer;
    Path jar =
        ThisProgram.repository()
            .map(root -> root.resolve(module, "target", peer + ".jar"))
            .filter(Files::isRegularFile)
            .orElse(null);
    if (jar == null) {
      System.err.printf(
          "%s is skipped: to build it, run `./mvnw -Ppeers -pl %s -am package`%n", peer, module);
    }
    return jar;
  }
}
