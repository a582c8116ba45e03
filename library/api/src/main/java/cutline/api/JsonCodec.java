package cutline.api;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;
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

/** The codec that {@link Codec#json} returns. */
final class JsonCodec<S, M> implements Codec<S, M> {

  private final Class<S> state;
  private final Class<M> message;
  private final JsonMapper mapper;

  // The mapper would look up a type and its serializer or deserializer again for every value.
  private final Map<Class<?>, ObjectReader> readers = new ConcurrentHashMap<>();
  private final Map<Class<?>, ObjectWriter> writers = new ConcurrentHashMap<>();

  JsonCodec(Class<S> state, Class<M> message) {
    this.state = JsonTypes.require(state);
    this.message = JsonTypes.require(message);
    this.mapper =
        // By default, all threads contend for one pool of buffers.
        JsonMapper.builder(
                JsonFactory.builder()
                    .recyclerPool(JsonRecyclerPools.threadLocalPool())
                    // It is always UTF-8. On JDK 25.0.3, the compiled detection fails for a single
                    // byte.
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                    .build())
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
                    .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
                    .addAbstractTypeMapping(Queue.class, ArrayDeque.class)
                    .addAbstractTypeMapping(Deque.class, ArrayDeque.class))
            .build();
  }

  @Override
  public byte[] encodeMessage(M value) {
    return write(value, message);
  }

  @Override
  public M decodeMessage(byte[] bytes) throws IOException {
    return read(bytes, message);
  }

  @Override
  public byte[] encodeState(S value) {
    return write(value, state);
  }

  @Override
  public S decodeState(byte[] bytes) throws IOException {
    return read(bytes, state);
  }

  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    return write(value, type);
  }

  @Override
  public <V> V decodeValue(byte[] bytes, Class<V> type) throws IOException {
    return read(bytes, type);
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

  private byte[] write(Object value, Class<?> type) {
    return writers
        .computeIfAbsent(type, each -> mapper.writerFor(JsonTypes.require(each)))
        .writeValueAsBytes(value);
  }

  private <T> T read(byte[] bytes, Class<T> type) throws IOException {
    if (ProtobufCodec.hasWritten(bytes)) {
      throw ProtobufCodec.changedCodec("Codec.protobuf wrote these bytes");
    }
    try {
      T value =
          readers
              .computeIfAbsent(type, each -> mapper.readerFor(JsonTypes.require(each)))
              .readValue(bytes);
      if (value == null) {
        throw new IOException("null instead of a " + type.getSimpleName());
      }
      return value;
    } catch (JacksonException e) {
      throw new IOException(
          "not a valid %s: %s".formatted(type.getSimpleName(), e.getOriginalMessage()), e);
    }
  }
}
