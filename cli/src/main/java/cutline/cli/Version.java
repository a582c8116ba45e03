package cutline.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** Answers {@code --version} from a resource, which Maven fills in. */
final class Version implements IVersionProvider {

  @Override
  public String[] getVersion() throws IOException {
    try (InputStream resource = Version.class.getResourceAsStream("version.txt")) {
      byte[] version = Objects.requireNonNull(resource).readAllBytes();
      return new String[] {"cutline " + new String(version, StandardCharsets.UTF_8).strip()};
    }
  }
}
