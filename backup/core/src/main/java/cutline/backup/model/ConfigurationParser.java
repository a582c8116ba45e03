package cutline.backup.model;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Collection;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Binds JSON to a {@link Configuration}, and explains mistakes. It never passes on Jackson's own
 * messages, because they name Java's types and could quote a password.
 */
final class ConfigurationParser {

  /**
   * A missing key gets its type's empty value. A record needs a constructor without parameters for
   * that.
   */
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.FAIL))
          .build();

  private ConfigurationParser() {}

  static Configuration parse(byte[] json) throws BackupException {
    try {
      Configuration configuration = JSON.readValue(json, Configuration.class);
      if (configuration == null) {
        throw BackupException.refused("the configuration must be a JSON object");
      }
      return configuration;
    } catch (DatabindException e) {
      throw BackupException.refused(place(e) + " " + reason(e));
    } catch (JacksonException e) {
      TokenStreamLocation at = location(e);
      throw BackupException.refused(
          syntaxError(json, e).formatted(at.getLineNr(), at.getColumnNr()));
    }
  }

  /** Returns a format for the error's line and column. */
  private static String syntaxError(byte[] json, JacksonException e) {
    if (e.getOriginalMessage().startsWith("Invalid UTF-8")) {
      return "invalid text at line %d, column %d: save the file as UTF-8, with straight quotes";
    } else if (avoids(json, e, JsonReadFeature.ALLOW_JAVA_COMMENTS)
        || avoids(json, e, JsonReadFeature.ALLOW_YAML_COMMENTS)) {
      return "a comment at line %d, column %d: remove it, because JSON has no comments";
    } else if (avoids(json, e, JsonReadFeature.ALLOW_TRAILING_COMMA)) {
      return "a trailing comma before line %d, column %d: remove it, because JSON allows none after the last entry";
    }
    return "invalid JSON or a repeated key at line %d, column %d";
  }

  /** Returns whether a parser with this feature gets past the error. */
  private static boolean avoids(byte[] json, JacksonException error, JsonReadFeature feature) {
    try {
      JSON.reader().with(feature).readTree(json);
      return true;
    } catch (JacksonException next) {
      // A slash that starts no comment fails one character later.
      return location(next).getLineNr() > location(error).getLineNr()
          || location(next).getColumnNr() > location(error).getColumnNr() + 1;
    }
  }

  private static TokenStreamLocation location(JacksonException e) {
    return requireNonNullElse(e.getLocation(), TokenStreamLocation.NA);
  }

  /**
   * For the records' constructors. {@code otherwise} continues a sentence about the record's key.
   */
  static void require(boolean isValid, String otherwise) {
    if (!isValid) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  private static String place(DatabindException e) {
    String path =
        e.getPath().stream()
            .map(step ->
                step.getIndex() < 0 ? "." + step.getPropertyName() : "[" + step.getIndex() + "]")
            .collect(joining());
    return path.isEmpty() ? "the configuration" : '"' + path.substring(1) + '"';
  }

  private static String reason(DatabindException e) {
    return switch (requireNonNullElse(e.getCause(), e)) {
      case UnrecognizedPropertyException _ when place(e).matches(".exclude.(schemas|tables).") ->
          "belongs to one database: put it beside its \"url\"";
      case UnrecognizedPropertyException unknown ->
          "is an unknown key (known: %s)".formatted(list(unknown.getKnownPropertyIds().stream()));
      case PatternSyntaxException invalid ->
          "has \"%s\", which is not a regular expression".formatted(invalid.getPattern());
      case IllegalArgumentException invalid -> String.valueOf(invalid.getMessage());
      case MismatchedInputException wrong when wrong.getTargetType() != null ->
          expected(wrong.getTargetType());
      default -> "has an invalid value";
    };
  }

  private static String expected(Class<?> type) {
    if (type.isEnum()) {
      return "must be one of " + list(Stream.of(type.getEnumConstants()));
    } else if (type == Pattern.class) {
      return "is not a regular expression";
    } else if (type == String.class || type == Database.class) {
      return "must be a string";
    } else if (type == boolean.class) {
      return "must be true or false";
    } else if (Number.class.isAssignableFrom(type)) {
      return "must be a positive whole number";
    }
    boolean isList = Collection.class.isAssignableFrom(type) || type == Configuration.Names.class;
    return isList ? "must be a list" : "must be a JSON object";
  }

  private static String list(Stream<?> values) {
    return values.map(Objects::toString).sorted().collect(joining(", "));
  }
}
