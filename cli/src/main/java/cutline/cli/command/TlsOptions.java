package cutline.cli.command;

import cutline.bank.config.ConfigurationException;
import cutline.netty.Credentials;
import cutline.operations.TransportProtocol;
import cutline.operations.UnavailableException;
import cutline.runtime.network.Identity;
import cutline.runtime.network.Network;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --tls}, which names the directory with this process's certificate. */
public final class TlsOptions {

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

  public Network open(TransportProtocol protocol)
      throws ConfigurationException, UnavailableException {
    return protocol.open(directory);
  }

  /** Refuses another member's certificate now, because every peer would refuse it later. */
  public void requireOwner(String name) throws ConfigurationException, CommandException {
    if (directory == null) {
      return;
    }
    try {
      Identity owner = new Credentials(directory).owner();
      if (!owner.names().contains(name)) {
        throw new CommandException(
            ExitCode.CONFIGURATION,
            "%s has a certificate for %s, but not for %s".formatted(directory, owner, name),
            "choose another directory with --tls");
      }
    } catch (IOException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    }
  }
}
