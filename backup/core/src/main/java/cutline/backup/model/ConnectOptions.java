package cutline.backup.model;

import static cutline.backup.model.ConfigurationParser.require;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The part {@code "connect"} of a {@link Configuration}.
 *
 * @param url the address of Kafka Connect's REST API, which may contain a user and a password
 * @param operator whether an operator owns the connectors, so that a restore must not create them
 * @param databases for connectors whose database isn't obvious, its name in the configuration
 * @param settings what a restore changes in the saved settings of the connectors that each regular
 *     expression matches; later entries win
 * @param acceptMissing for some connectors, how many replayed events may fail to reach Kafka
 */
public record ConnectOptions(
    String url,
    boolean operator,
    Map<String, String> databases,
    Map<String, Map<String, String>> settings,
    Map<String, Long> acceptMissing) {

  /** Checks the URL and the regular expressions. */
  public ConnectOptions {
    require(
        isValid(url),
        "needs a \"url\" like http://HOST:8083, with no _ in the host's name" + Database.ESCAPES);
    settings.keySet().forEach(Pattern::compile);
  }

  private static boolean isValid(String url) {
    try {
      URI parts = new URI(url);
      return url.matches("https?://[^?#]+") && parts.getHost() != null && parts.getPort() <= 65_535;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** {@return the URL without its user, its password and a final slash} */
  public String address() {
    return url.replaceFirst("//[^/]*@", "//").replaceAll("/+$", "");
  }

  /** Leaves out everything that may contain a password. */
  @Override
  public String toString() {
    return "Kafka Connect at " + address();
  }
}
