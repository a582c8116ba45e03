package cutline.cli.command;

import cutline.operations.TransportProtocol;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The option {@code --transport}, which chooses between TCP and UDP. */
public final class TransportOptions {

  /** What to do if QUIC's native library can't be loaded. */
  public static final String WITHOUT_UDP =
      "use --transport tcp or, if the temporary directory is mounted noexec, `export CUTLINE_JAVA_OPTS=-Djava.io.tmpdir=$HOME` in each terminal";

  private static final String NAME = "--transport";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = NAME,
      paramLabel = "tcp|udp",
      description = "Protocol between members; must be the same for all of them (default: tcp).")
  private @Nullable String transport;

  public static String option(TransportProtocol protocol) {
    return protocol == TransportProtocol.TCP ? "" : " %s %s".formatted(NAME, protocol.word());
  }

  public Optional<TransportProtocol> chosen() {
    if (transport == null) {
      return Optional.empty();
    }
    Optional<TransportProtocol> protocol = TransportProtocol.of(transport);
    if (protocol.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "%s %s: expected tcp or udp".formatted(NAME, transport));
    }
    return protocol;
  }

  public TransportProtocol protocol() {
    return chosen().orElse(TransportProtocol.TCP);
  }
}
