package cutline.backup.debezium;

import cutline.backup.model.BackupException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;

/** Keeps a connector's secrets out of backups and messages. */
final class Secrets {

  private static final Pattern KEY =
      Pattern.compile(
          """
          (?ix) passw | passphrase | secret | jaas | user\\.info | authorization
          | (pwd | pass | token | credentials? | connection.?string) $
          | (access | account | api | cipher.* | crypt.* | keystore | private | signing) .? keys? $
          """);

  private static final Pattern VALUE =
      Pattern.compile("(?i)://[^/\\s]*:\\S*@|(password|secret|token)(\\s*=|\"\\s*:)|PRIVATE KEY");

  /** As in {@code ${file:/secrets/db:password}}, which the worker replaces. */
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{[^:}]+:[^}]+}");

  /** A JAAS login in which every option but the user's name is a reference. */
  private static final Pattern JAAS_REFERENCE =
      Pattern.compile("[\\w.]+ \\w+(\\s+(username=\\S+|\\w+=[\"']" + REFERENCE + "[\"']))+\\s*;");

  private static final Pattern OWN_REFERENCE = Pattern.compile("\\$\\{(env|directory):[^}]+}");

  private Secrets() {}

  static boolean isSecret(String key, String value) {
    if (JAAS_REFERENCE.matcher(value).matches()) {
      return false;
    }
    String withoutAlias = key.replaceFirst("^(transforms|predicates)\\.[^.]+", "");
    return !value.isEmpty()
        && !REFERENCE.matcher(value).matches()
        && (KEY.matcher(withoutAlias).find() || VALUE.matcher(value).find());
  }

  static boolean hasReference(String value) {
    return REFERENCE.matcher(value).find();
  }

  /** Returns a message from Kafka Connect without any secret that these settings contain. */
  static String redact(String message, Map<String, String> settings) {
    List<String> longestFirst =
        settings.entrySet().stream()
            .filter(each -> isSecret(each.getKey(), each.getValue()))
            .map(Map.Entry::getValue)
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    String redacted = message;
    for (String secret : longestFirst) {
      redacted = redacted.replace(secret, "[hidden]");
    }
    return redacted;
  }

  /** Replaces {@code ${env:NAME}} and {@code ${directory:PATH:FILE}}, as Kafka's clients do. */
  static Map<String, String> resolve(Map<String, String> settings) throws BackupException {
    Map<String, ConfigProvider> providers =
        Map.of("env", new EnvVarConfigProvider(), "directory", new DirectoryConfigProvider());
    providers.values().forEach(provider -> provider.configure(Map.of()));
    Map<String, String> resolved;
    try {
      resolved = new ConfigTransformer(providers).transform(settings).data();
    } catch (ConfigException e) {
      throw BackupException.refused(
          "the \"settings\" in \"connect\" are invalid: " + e.getMessage());
    }
    for (String value : resolved.values()) {
      Matcher left = OWN_REFERENCE.matcher(value);
      if (left.find()) {
        throw BackupException.refused(
            "%s in \"connect\" has no value: set that variable, or create that file"
                .formatted(left.group()));
      }
    }
    return resolved;
  }
}
