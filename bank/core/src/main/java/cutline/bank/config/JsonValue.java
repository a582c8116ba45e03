package cutline.bank.config;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;

/**
 * A JSON value that knows its position in the file, for error messages. Data binding would take up
 * most of a client's startup time, so this class does without it.
 *
 * @param place the position of the value, or of its key if it has one
 * @param content a string, number or boolean, a list of values, or a map of values by key
 */
public record JsonValue(FilePosition place, String name, @Nullable Object content) {

  private static final JsonFactory JSON =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  public static JsonValue read(String file, String text) throws ConfigurationException {
    // Remove the byte order mark that some editors write.
    char[] characters = text.replaceFirst("^\uFEFF", "").toCharArray();
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), characters)) {
      if (parser.nextToken() == null) {
        throw new FilePosition(file, 1, 1).error("the file is empty");
      }
      JsonValue value = read(file, parser, place(file, parser.currentTokenLocation()), "this");
      if (parser.nextToken() != null) {
        throw place(file, parser.currentTokenLocation())
            .error("there is more text after the JSON value");
      }
      return value;
    } catch (JacksonException e) {
      TokenStreamLocation location = e.getLocation();
      throw (location == null ? new FilePosition(file, 1, 1) : place(file, location))
          .error("this is not JSON: " + withoutSettings(e.getOriginalMessage()));
    } catch (NumberFormatException e) {
      throw new FilePosition(file, 1, 1).error("a number is out of range");
    }
  }

  /** Removes from one of Jackson's messages its advice on settings, which a user can't follow. */
  public static String withoutSettings(String message) {
    return message
        .replaceFirst("(?s)(: enable `| \\((start|not|consider|for \\w+ starting) ).*", "")
        .replaceFirst(" require enabling `.*", " aren't allowed")
        .replaceFirst(", from `.*", ")");
  }

  private static JsonValue read(String file, JsonParser parser, FilePosition place, String name) {
    Object content =
        switch (parser.currentToken()) {
          case START_OBJECT -> {
            Map<String, JsonValue> members = new LinkedHashMap<>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
              FilePosition key = place(file, parser.currentTokenLocation());
              String member = parser.currentName();
              parser.nextToken();
              members.put(member, read(file, parser, key, FilePosition.quoted(member)));
            }
            yield members;
          }
          case START_ARRAY -> {
            List<JsonValue> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
              FilePosition item = place(file, parser.currentTokenLocation());
              items.add(read(file, parser, item, "an entry of " + name));
            }
            yield items;
          }
          case VALUE_STRING -> parser.getString();
          case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> parser.getDecimalValue();
          case VALUE_NULL -> null;
          default -> parser.getBooleanValue();
        };
    return new JsonValue(place, name, content);
  }

  private static FilePosition place(String file, TokenStreamLocation location) {
    return new FilePosition(file, location.getLineNr(), location.getColumnNr());
  }

  public ConfigurationException error(String message) {
    return place.error(name + " " + message);
  }

  private <T> T as(Class<T> type, String what) throws ConfigurationException {
    if (content != null && type.isInstance(content)) {
      return type.cast(content);
    }
    throw error("must be " + what);
  }

  boolean isText() {
    return content instanceof String;
  }

  public String text() throws ConfigurationException {
    return as(String.class, "a string");
  }

  @SuppressWarnings("unchecked")
  public List<JsonValue> items() throws ConfigurationException {
    return as(List.class, "an array");
  }

  @SuppressWarnings("unchecked")
  public Map<String, JsonValue> members() throws ConfigurationException {
    return as(Map.class, "an object");
  }

  /** Fails unless this is an object whose keys are all in {@code known}. */
  public void requireOnly(List<String> known) throws ConfigurationException {
    for (Map.Entry<String, JsonValue> member : members().entrySet()) {
      String key = member.getKey();
      if (!known.contains(key)) {
        String advice =
            DidYouMean.closest(key, known)
                .map("did you mean \"%s\"?"::formatted)
                .orElse("known keys are " + String.join(", ", known));
        throw member
            .getValue()
            .place
            .error("unknown key " + FilePosition.quoted(key) + "; " + advice);
      }
    }
  }

  /** Returns the value for a key of this object; {@code null} if the key is missing. */
  public @Nullable JsonValue find(String key) throws ConfigurationException {
    return members().get(key);
  }

  interface Reader<T> {
    T read(JsonValue value) throws ConfigurationException;
  }

  <T> T find(String key, Reader<T> reader, T otherwise) throws ConfigurationException {
    JsonValue value = find(key);
    return value == null ? otherwise : reader.read(value);
  }

  /** Like {@link #find(String)}, but a missing key is an error. */
  public JsonValue get(String key) throws ConfigurationException {
    JsonValue value = find(key);
    if (value == null) {
      throw error("has no \"" + key + "\"");
    }
    return value;
  }

  BigDecimal number(long min, long max) throws ConfigurationException {
    BigDecimal number = as(BigDecimal.class, "a number");
    if (number.compareTo(BigDecimal.valueOf(min)) < 0
        || number.compareTo(BigDecimal.valueOf(max)) > 0) {
      throw error("must be from %d to %d".formatted(min, max));
    }
    return number;
  }

  /** Fails unless this is a whole number from {@code min} to {@code max}, inclusive. */
  public long wholeNumber(long min, long max) throws ConfigurationException {
    BigDecimal number = number(min, max);
    if (number.scale() == 3) { // In many countries, 1.000 is a thousand.
      throw error("must be a whole number; write it without a point, as in 1000");
    }
    try {
      return number.longValueExact();
    } catch (ArithmeticException e) {
      throw error("must be a whole number");
    }
  }
}
