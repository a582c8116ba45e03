package cutline.api;

import java.io.IOException;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The content of some JSON, without its form: for each field, how often each value occurs in it.
 * Order doesn't count, because a set has none, and nor does the notation of a number.
 */
final class JsonContent {

  /** The names that {@code @JsonAlias} and the like let the codec replace with others. */
  private final Set<String> aliases;

  private final Map<Object, JsonContent> fields = new HashMap<>();
  private final Map<Object, Integer> counts = new HashMap<>();

  private JsonContent(Set<String> aliases) {
    this.aliases = aliases;
  }

  /** Throws an exception that names the first value in {@code stored} that {@code read} lacks. */
  static void requireAll(JsonParser stored, JsonParser read, Set<String> aliases)
      throws IOException {
    JsonContent content = new JsonContent(aliases);
    read.nextToken();
    content.count(read, 1);
    stored.nextToken();
    content.count(stored, -1);
  }

  /** Counts the parser's current value, and everything in it. */
  private void count(JsonParser json, int change) throws IOException {
    JsonToken token = json.currentToken();
    boolean isAlias = token == JsonToken.VALUE_STRING && aliases.contains(json.getString());
    if (!isAlias && counts.merge(value(json), change, Integer::sum) < 0) {
      String field = json.streamReadContext().pathAsPointer().toString();
      throw new IOException(
          "reading would change or lose the value %s%s"
              .formatted(json.getString(), field.isEmpty() ? "" : " at " + field));
    }
    while (token.isStructStart() && !json.nextToken().isStructEnd()) {
      if (token == JsonToken.START_ARRAY) {
        count(json, change);
      } else if (json.nextToken() != JsonToken.VALUE_NULL) { // Null is like a missing field.
        String name = json.currentName();
        Object field = aliases.contains(name) ? "" : zonedTimeOrText(name);
        fields.computeIfAbsent(field, _ -> new JsonContent(aliases)).count(json, change);
      }
    }
  }

  private static Object value(JsonParser json) {
    return switch (json.currentToken()) {
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> json.getDecimalValue().stripTrailingZeros();
      case VALUE_STRING -> zonedTimeOrText(json.getString());
      default -> json.currentToken();
    };
  }

  /** When a time zone changes its rules, the same instant gets another text. */
  private static Object zonedTimeOrText(String text) {
    try {
      return text.endsWith("]") ? ZonedDateTime.parse(text) : text;
    } catch (DateTimeParseException e) {
      return text; // It is ordinary text that happens to end with a bracket.
    }
  }
}
