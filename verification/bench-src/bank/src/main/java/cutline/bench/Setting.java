package cutline.bench;

import cutline.cli.command.TlsOptions;
import cutline.operations.TransportProtocol;
import java.nio.file.Path;
import java.time.Duration;

/**
 * What a benchmark run measures, and how.
 *
 * @param figure the name of a figure, or a prefix that selects several figures
 * @param each how long to measure each figure
 * @param warmUp how many snapshots to take first
 */
record Setting(
    String figure,
    TransportProtocol protocol,
    TlsOptions tls,
    Duration each,
    int warmUp,
    Path directory,
    FigureOutput figures) {

  Setting with(TransportProtocol other) {
    return new Setting(figure, other, tls, each, warmUp, directory, figures);
  }

  boolean wants(String prefix) {
    return figure.equals("all")
        || (prefix + ".").startsWith(figure + ".")
        || figure.startsWith(prefix + ".");
  }
}
