package cutline.api;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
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
    requireConcrete(state);
    requireConcrete(message);
    this.state = state;
    this.message = message;
    this.mapper =
        // By default, all threads contend for one pool of buffers.
        JsonMapper.builder(
                JsonFactory.builder().recyclerPool(JsonRecyclerPools.threadLocalPool()).build())
            // Values saved by an older version of the application may lack new fields.
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            // Ignoring a field that was renamed or removed would silently lose its content.
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .addHandler(new SkipRedundant())
            .changeDefaultVisibility(all -> all.withFieldVisibility(Visibility.ANY))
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
    return write(value);
  }

  @Override
  public M decodeMessage(byte[] bytes) throws IOException {
    return read(bytes, message);
  }

  @Override
  public byte[] encodeState(S value) {
    return write(value);
  }

  @Override
  public S decodeState(byte[] bytes) throws IOException {
    return read(bytes, state);
  }

  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    return write(value);
  }

  @Override
  public <V> V decodeValue(byte[] bytes, Class<V> type) throws IOException {
    return read(bytes, type);
  }

  /** Parses JSON into maps. An array becomes the count of each of its elements. */
  Object unordered(byte[] json) {
    return unordered(
        mapper.reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).readTree(json));
  }

  private static Object unordered(JsonNode node) {
    if (node.isArray()) {
      return node.valueStream()
          .collect(Collectors.groupingBy(each -> unordered(each), Collectors.counting()));
    }
    return node.isObject()
        ? node.propertyStream()
            .collect(Collectors.toMap(Map.Entry::getKey, each -> unordered(each.getValue())))
        : node;
  }

  /**
   * Skips an unknown field if that loses nothing: if it is null, or if Jackson has written it for a
   * getter without a field, such as {@code isEmpty()}.
   */
  private static final class SkipRedundant extends DeserializationProblemHandler {
    @Override
    public boolean handleUnknownProperty(
        DeserializationContext context,
        JsonParser parser,
        ValueDeserializer<?> deserializer,
        Object target,
        String name) {
      Class<?> type = target instanceof Class<?> known ? known : target.getClass();
      boolean isDerived =
          Stream.of(type.getMethods())
              .map(Method::getName)
              .anyMatch(each ->
                  each.equalsIgnoreCase("get" + name) || each.equalsIgnoreCase("is" + name));
      if (isDerived) {
        parser.skipChildren();
      }
      return isDerived || parser.currentToken() == JsonToken.VALUE_NULL;
    }
  }

  private static void requireConcrete(Class<?> type) {
    boolean needsName =
        Modifier.isAbstract(type.getModifiers())
            && !type.isArray()
            && !type.isEnum()
            && !type.isPrimitive()
            && !Map.class.isAssignableFrom(type)
            && !Collection.class.isAssignableFrom(type);
    if (needsName && !type.isAnnotationPresent(JsonTypeInfo.class)) {
      throw new IllegalArgumentException(
          "%s needs @JsonTypeInfo(use = Id.NAME), to tell its subtypes apart"
              .formatted(type.getSimpleName()));
    }
  }

  private byte[] write(@Nullable Object value) {
    Class<?> type = value == null ? Object.class : value.getClass();
    return writers.computeIfAbsent(type, mapper::writerFor).writeValueAsBytes(value);
  }

  private <T> T read(byte[] bytes, Class<T> type) throws IOException {
    try {
      T value = readers.computeIfAbsent(type, mapper::readerFor).readValue(bytes);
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
