package cutline.bench;

import cutline.cli.command.TlsChoice;
import cutline.operations.Protocol;
import java.nio.file.Path;
import java.time.Duration;

/**
 * {@code figure} is the name of a figure, or a prefix that selects several figures. {@code each} is
 * how long to measure each figure.
 */
record Setting(
    String figure,
    Protocol protocol,
    TlsChoice tls,
    Duration each,
    Path directory,
    FigureOutput figures) {

  Setting withoutTls() {
    return new Setting(figure, protocol, new TlsChoice(), each, directory, figures);
  }

  boolean wants(String prefix) {
    return figure.equals("all")
        || (prefix + ".").startsWith(figure + ".")
        || figure.startsWith(prefix + ".");
  }
}
