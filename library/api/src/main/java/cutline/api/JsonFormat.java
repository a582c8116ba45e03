package cutline.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * The JSON encoding of one type. After reading a value, it writes the value again, and refuses it
 * if any of the stored content is missing.
 *
 * <p>Earlier versions of Cutline stored an enum's label, which is its {@code toString()}. So if a
 * type contains an enum, a first byte says that the JSON has names. Without it, it has labels.
 */
final class JsonFormat {

  /** The first byte if each name equals its label. To earlier versions, it is just white space. */
  private static final byte SAME_NAMES = ' ';

  /** The first byte if a name differs from its label. Earlier versions refuse it. */
  private static final byte OTHER_NAMES = 3;

  /** Jackson's advice to change its settings, which the user of a codec can't follow. */
  private static final Pattern ADVICE =
      Pattern.compile(
          " \\([^()]*(Feature[. ]|`CoercionConfig`)[^()]*\\)|: (enable|disable|not allowed as per) \\S*Feature\\..*");

  /** A larger value would leave a large buffer behind. */
  private static final int MAX_REUSED = 64 * 1024;

  private final Class<?> type;
  private final JsonTypes parts;
  private final byte firstByte;

  /** Whether two constants of an enum have the same label, so that labels can hide a change. */
  private final boolean sharesLabels;

  private final ObjectReader nameReader;
  private final ObjectReader labelReader;
  private final ObjectWriter nameWriter;
  private final ObjectWriter labelWriter;

  private final boolean isForOneThread;

  /** The streams to reuse. They are taken out while in use, so a failure leaves nothing behind. */
  private @Nullable JsonStreams idle;

  /** Creates a copy that only one thread at a time may use, which is faster. */
  JsonFormat(JsonFormat shared) {
    type = shared.type;
    parts = shared.parts;
    firstByte = shared.firstByte;
    sharesLabels = shared.sharesLabels;
    nameReader = shared.nameReader;
    labelReader = shared.labelReader;
    nameWriter = shared.nameWriter;
    labelWriter = shared.labelWriter;
    isForOneThread = true;
  }

  JsonFormat(Class<?> type) {
    this.type = type;
    isForOneThread = false;
    parts = JsonTypes.of(type);
    boolean hasLabel =
        parts.constants().stream().anyMatch(each -> !each.name().equals(each.toString()));
    firstByte = hasLabel ? OTHER_NAMES : SAME_NAMES;
    Set<List<?>> labels = new HashSet<>();
    sharesLabels =
        !parts.constants().stream()
            .allMatch(each -> labels.add(List.of(each.getDeclaringClass(), each.toString())));
    JsonMapper mapper = mapper(factory(parts.hasMap())).build();
    labelReader = mapper.readerFor(type).with(EnumFeature.READ_ENUMS_USING_TO_STRING);
    nameReader = labelReader.without(EnumFeature.READ_ENUMS_USING_TO_STRING);
    labelWriter = mapper.writerFor(type).with(EnumFeature.WRITE_ENUMS_USING_TO_STRING);
    nameWriter = labelWriter.without(EnumFeature.WRITE_ENUMS_USING_TO_STRING);
  }

  /** Whether a value can be read must not depend on what has been read before. */
  static JsonFactory factory(boolean hasMap) {
    return JsonFactory.builder()
        // It is always UTF-8. On JDK 25.0.3, the compiled detection fails for a single byte.
        .disable(JsonFactory.Feature.CHARSET_DETECTION)
        // Similar keys collide in the table of names, which gets slow, and suspects an attack.
        .configure(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES, !hasMap)
        .disable(JsonFactory.Feature.FAIL_ON_SYMBOL_HASH_OVERFLOW)
        // Jackson checks these limits only when a buffer grows, and buffers are reused.
        .streamReadConstraints(
            StreamReadConstraints.defaults()
                .rebuild()
                .maxStringLength(Integer.MAX_VALUE)
                .maxNameLength(Integer.MAX_VALUE)
                .build())
        .build();
  }

  static JsonMapper.Builder mapper(JsonFactory factory) {
    return JsonMapper.builder(factory)
        // Values saved by an older version of the application may lack new fields.
        .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        // Ignoring a field that was renamed or removed would silently lose its content.
        .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .addHandler(new SkipNull())
        // After a field's type has changed, 1.5 must not become 1, nor 7 true or an enum.
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        .enable(MapperFeature.INFER_RECORD_GETTERS_FROM_COMPONENTS_ONLY)
        .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
        .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        .addModule(
            new SimpleModule()
                .setValueInstantiators(new JsonRecords())
                .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                .addAbstractTypeMapping(Queue.class, ArrayDeque.class)
                .addAbstractTypeMapping(Deque.class, ArrayDeque.class));
  }

  /** Skips an unknown field only if it is null. Any other value would be lost. */
  private static final class SkipNull extends DeserializationProblemHandler {
    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        ValueDeserializer<?> deserializer,
        Object target,
        String name) {
      return parser.currentToken() == JsonToken.VALUE_NULL;
    }
  }

  /** A large integer can print the same as the nearest double, so comparing texts isn't enough. */
  private static final class ExactIntegers extends JsonParserDelegate {
    ExactIntegers(JsonParser parser) {
      super(parser);
    }

    @Override
    public double getDoubleValue() {
      return requireExact(super.getDoubleValue());
    }

    @Override
    public float getFloatValue() {
      return (float) requireExact(super.getFloatValue());
    }

    private double requireExact(double read) {
      if (hasToken(JsonToken.VALUE_NUMBER_INT)
          && new BigDecimal(read).compareTo(new BigDecimal(getString())) != 0) {
        throw new StreamReadException(this, "reading would change the value " + getString());
      }
      return read;
    }
  }

  byte[] write(Object value) {
    byte[] json = json(value);
    return parts.constants().isEmpty()
        ? json
        : ByteBuffer.allocate(1 + json.length).put(firstByte).put(json).array();
  }

  private byte[] json(Object value) {
    if (isForOneThread) {
      JsonStreams streams = takeStreams();
      try {
        byte[] json = streams.write(value);
        idle = json.length <= MAX_REUSED ? streams : null;
        return json;
      } catch (RuntimeException e) {
        // A new generator says what is wrong.
      }
    }
    return nameWriter.writeValueAsBytes(value);
  }

  private JsonStreams takeStreams() {
    JsonStreams streams = idle == null ? new JsonStreams(nameWriter, nameReader) : idle;
    idle = null;
    return streams;
  }

  /** Returns the value if {@link #write} gives exactly these bytes for it, as it usually does. */
  private @Nullable Object readUsual(byte[] bytes, boolean checksContent) {
    if (!isForOneThread || bytes.length > MAX_REUSED || hasLabels(bytes)) {
      return null;
    }
    JsonStreams streams = takeStreams();
    try {
      Object value = streams.read(bytes, start(bytes));
      if (checksContent && !isSameJson(streams.write(value), bytes)) {
        return null;
      }
      idle = streams;
      return value;
    } catch (RuntimeException e) {
      return null; // A new parser says what is wrong.
    }
  }

  boolean isEncodedAs(Object value, byte[] bytes) {
    return (start(bytes) > 0 || !sharesLabels) && hasSameJson(value, bytes);
  }

  private boolean hasSameJson(Object value, byte[] bytes) {
    return isSameJson(hasLabels(bytes) ? labelWriter.writeValueAsBytes(value) : json(value), bytes);
  }

  private boolean hasLabels(byte[] bytes) {
    return start(bytes) == 0 && !parts.constants().isEmpty();
  }

  private static boolean isSameJson(byte[] json, byte[] bytes) {
    return Arrays.equals(json, 0, json.length, bytes, start(bytes), bytes.length);
  }

  Object read(byte[] bytes, boolean checksContent) throws IOException {
    Object usual = readUsual(bytes, checksContent);
    if (usual != null) {
      return usual;
    }
    int start = start(bytes);
    ObjectReader reader = start == 0 ? labelReader : nameReader;
    try {
      Object value =
          parts.hasMap() // Without a table of names, Jackson can only parse text.
              ? reader.readValue(text(bytes))
              : reader.readValue(bytes, start, bytes.length - start);
      if (value == null) {
        throw new IOException("it is null");
      }
      if (checksContent && !hasSameJson(value, bytes)) {
        try (JsonParser exact = new ExactIntegers(reader.createParser(text(bytes)))) {
          reader.readValue(exact);
        }
        try (JsonParser stored = reader.createParser(text(bytes));
            JsonParser read = reader.createParser(writerOf(bytes).writeValueAsString(value))) {
          JsonContent.requireAll(stored, read, parts.aliases());
        }
      }
      return value;
    } catch (JacksonException e) {
      throw invalid(ADVICE.matcher(e.getOriginalMessage()).replaceAll("") + field(e), e);
    } catch (IOException | ArithmeticException | NumberFormatException e) {
      throw invalid(e.getMessage(), e);
    }
  }

  /** Returns where the JSON starts: at 1 if it has the names of enums, and otherwise at 0. */
  private static int start(byte[] bytes) {
    return bytes.length > 0 && (bytes[0] == SAME_NAMES || bytes[0] == OTHER_NAMES) ? 1 : 0;
  }

  private ObjectWriter writerOf(byte[] bytes) {
    return start(bytes) == 0 ? labelWriter : nameWriter;
  }

  private static String text(byte[] bytes) throws IOException {
    return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes).position(start(bytes))).toString();
  }

  private static String field(JacksonException failure) {
    String path =
        failure.getPath().stream()
            .map(step -> "/" + Objects.requireNonNullElse(step.getPropertyName(), step.getIndex()))
            .collect(Collectors.joining());
    return path.isEmpty() ? "" : ", at " + path;
  }

  private IOException invalid(@Nullable String reason, Exception cause) {
    return new IOException("not a valid %s: %s".formatted(type.getSimpleName(), reason), cause);
  }
}
