package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The form of a JSON message from which a request's hash is computed. A repeat must get the same
 * hash in another JVM, and after its record has gained a field. So this form sorts fields, maps and
 * sets, and leaves out each field that has the value that a missing one would get.
 *
 * <p>Stores and providers keep the hashes, so this form must never change.
 */
final class CanonicalJson {

  private static final List<Class<?>> PRIMITIVES =
      List.of(
          boolean.class,
          byte.class,
          char.class,
          short.class,
          int.class,
          long.class,
          float.class,
          double.class);

  private final JsonMapper mapper;
  private final ObjectWriter writer;

  CanonicalJson(Class<?> type) {
    if (!JsonTypes.of(type).namesSubtypes()) {
      throw new IllegalArgumentException(
          "with Id.DEDUCTION, two requests could get the same id: use @JsonTypeInfo(use = Id.NAME)");
    }
    JsonMapper.Builder builder =
        JsonFormat.mapper(JsonFormat.factory(/* hasMap= */ true))
            .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING)
            .changeDefaultPropertyInclusion(
                _ -> JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS));
    var unlessZero = JsonInclude.Value.construct(Include.NON_DEFAULT, Include.ALWAYS);
    for (Class<?> primitive : PRIMITIVES) {
      builder.withConfigOverride(primitive, each -> each.setIncludeAsProperty(unlessZero));
    }
    mapper = builder.build();
    writer = mapper.writerFor(type);
  }

  /** JSON doesn't tell a set from a list, so each array gets a first element that does. */
  private static final class SetMarker extends JsonGeneratorDelegate {

    SetMarker(JsonGenerator generator) {
      super(generator, false);
    }

    @Override
    public JsonGenerator writeStartArray() {
      return writeStartArray(null);
    }

    @Override
    public JsonGenerator writeStartArray(@Nullable Object value, int size) {
      return writeStartArray(value);
    }

    @Override
    public JsonGenerator writeStartArray(@Nullable Object value) {
      super.writeStartArray(value);
      return writeBoolean(value instanceof Set);
    }
  }

  byte[] of(Object message) {
    StringWriter json = new StringWriter();
    try (JsonGenerator generator = new SetMarker(mapper.createGenerator(json))) {
      writer.writeValue(generator, message);
    }
    try (JsonParser parser = mapper.createParser(json.toString())) {
      parser.nextToken();
      return value(parser).getBytes(UTF_8);
    }
  }

  private static String value(JsonParser parser) {
    JsonToken first = parser.currentToken();
    if (first == JsonToken.PROPERTY_NAME) {
      String name = quote(parser.getString());
      parser.nextToken();
      return name + value(parser);
    } else if (!first.isStructStart()) {
      return first == JsonToken.VALUE_STRING ? quote(parser.getString()) : parser.getString();
    }
    List<String> parts = new ArrayList<>();
    while (!parser.nextToken().isStructEnd()) {
      parts.add(value(parser));
    }
    if (first == JsonToken.START_OBJECT) {
      parts.sort(null);
      return "{" + String.join(",", parts) + "}";
    } else if (!parts.isEmpty() && parts.getFirst().equals("true")) {
      parts.subList(1, parts.size()).sort(null);
    }
    return "[" + String.join(",", parts) + "]";
  }

  /** Escapes surrogates, too, because UTF-8 would turn a lone one into a question mark. */
  private static String quote(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      boolean isPlain = next != '"' && next != '\\' && !Character.isSurrogate(next);
      quoted.append(isPlain ? String.valueOf(next) : "\\" + (int) next + ";");
    }
    return quoted.append('"').toString();
  }
}
