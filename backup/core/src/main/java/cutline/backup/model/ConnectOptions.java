package cutline.backup.model;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import tools.jackson.databind.JsonNode;

/**
 * The part {@code "connect"} of a {@link Configuration}.
 *
 * @param url the address of Kafka Connect's REST API, which may contain a user and a password
 * @param hasOperator whether an operator owns the connectors, so that a restore must not create
 *     them
 * @param databases for connectors whose database isn't obvious, its name in the configuration
 * @param settings what a restore changes in the connectors' saved settings; later entries win
 * @param acceptMissing for some connectors, how many replayed events may fail to reach Kafka
 */
public record ConnectOptions(
    URI url,
    boolean hasOperator,
    Map<String, String> databases,
    List<Settings> settings,
    Map<String, Long> acceptMissing) {

  /**
   * Settings for some connectors.
   *
   * @param connectors matches their names
   * @param values the settings
   */
  public record Settings(Pattern connectors, Map<String, String> values) {}

  static ConnectOptions parse(JsonNode node, Set<String> listed) throws BackupException {
    Configuration.object(
        node, "\"connect\"", "url", "operator", "databases", "settings", "acceptMissing");
    JsonNode operator = node.path("operator");
    Configuration.require(
        operator.isMissingNode() || operator.isBoolean(), "\"operator\" must be true or false");
    Map<String, String> databases = strings(node.path("databases"), "\"databases\" in \"connect\"");
    for (String name : databases.values()) {
      Configuration.require(
          listed.contains(name), "\"connect\" names the unlisted database " + name);
    }
    List<Settings> settings = new ArrayList<>();
    for (var each : Configuration.object(node.path("settings"), "\"settings\"").properties()) {
      Map<String, String> values =
          strings(each.getValue(), "the settings of connector \"%s\"".formatted(each.getKey()));
      settings.add(new Settings(pattern(each.getKey()), values));
    }
    return new ConnectOptions(
        url(node.path("url").asString("")),
        operator.asBoolean(false),
        databases,
        List.copyOf(settings),
        counts(node.path("acceptMissing")));
  }

  private static Map<String, Long> counts(JsonNode node) throws BackupException {
    Map<String, Long> counts = new TreeMap<>();
    for (var each : strings(node, "\"acceptMissing\"").entrySet()) {
      Configuration.require(
          each.getValue().matches("\\d{1,18}"),
          "\"acceptMissing\" must have a number of events for each connector");
      counts.put(each.getKey(), Long.valueOf(each.getValue()));
    }
    return Collections.unmodifiableMap(counts);
  }

  private static URI url(String text) throws BackupException {
    String expected =
        "\"connect\" needs a \"url\" like http://HOST:8083, with no _ in the host's name";
    try {
      URI url = new URI(text.replaceAll("/+$", ""));
      Configuration.require(
          text.matches("https?://[^?#]+") && url.getHost() != null && url.getPort() <= 65_535,
          expected);
      return url;
    } catch (URISyntaxException e) { // Its message could quote a password.
      throw BackupException.refused(expected);
    }
  }

  private static Pattern pattern(String text) throws BackupException {
    try {
      return Pattern.compile(text);
    } catch (PatternSyntaxException e) {
      throw BackupException.refused(
          "\"%s\" in \"settings\" is not a regular expression: %s"
              .formatted(text, e.getDescription()));
    }
  }

  private static Map<String, String> strings(JsonNode node, String what) throws BackupException {
    Map<String, String> strings = new TreeMap<>();
    for (var each : Configuration.object(node, what).properties()) {
      Configuration.require(
          each.getValue().isValueNode(),
          "\"%s\" in %s must be a string".formatted(each.getKey(), what));
      strings.put(each.getKey(), each.getValue().asString());
    }
    return Collections.unmodifiableMap(strings);
  }

  /** {@return the URL without its user and password} */
  public String address() {
    return url.toString().replaceFirst("//[^/]*@", "//");
  }

  /** Leaves out everything that may contain a password. */
  @Override
  public String toString() {
    return "Kafka Connect at " + address();
  }
}
