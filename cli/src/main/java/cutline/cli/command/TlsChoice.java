package cutline.cli.command;

import cutline.bank.config.ConfigurationException;
import cutline.operations.Protocol;
import cutline.operations.UnavailableException;
import cutline.runtime.Network;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

public final class TlsChoice {

  @Option(
      names = "--tls",
      paramLabel = "DIR",
      description =
          "Encrypt and authenticate all connections with the certificate in DIR"
              + " (see ./cutline certificates).")
  private @Nullable Path directory;

  public void set(Path chosen) {
    directory = chosen;
  }

  public @Nullable Path directory() {
    return directory;
  }

  public boolean isGiven() {
    return directory != null;
  }

  public Network open(Protocol protocol) throws ConfigurationException, UnavailableException {
    return protocol.open(directory);
  }
}
