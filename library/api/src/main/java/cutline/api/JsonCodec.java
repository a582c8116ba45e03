package cutline.api;

import cutline.api.internal.Shortcuts;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The codec that {@link Codec#json} returns. */
final class JsonCodec<S, M> implements Shortcuts.Rewriting<S, M> {

  private final Class<S> state;
  private final Class<M> message;
  private final Map<Class<?>, JsonFormat> formats = new ConcurrentHashMap<>();
  private final Function<Class<?>, JsonFormat> newFormat;
  private final boolean checksContent;

  /** Created at the first use, because most programs make no requests. */
  private volatile @Nullable CanonicalJson canonical;

  JsonCodec(Class<S> state, Class<M> message) {
    this(state, message, JsonFormat::new, true);
    format(state);
    format(message);
  }

  private JsonCodec(
      Class<S> state,
      Class<M> message,
      Function<Class<?>, JsonFormat> newFormat,
      boolean checksContent) {
    this.state = state;
    this.message = message;
    this.newFormat = newFormat;
    this.checksContent = checksContent;
  }

  @Override
  public Codec<S, M> forOneThread() {
    return new JsonCodec<>(state, message, type -> new JsonFormat(format(type)), checksContent);
  }

  @Override
  public Codec<S, M> forOwnBytes() {
    return new JsonCodec<>(state, message, this::format, false);
  }

  @Override
  public byte[] encodeMessage(M value) {
    return encodeValue(value, message);
  }

  @Override
  public byte[] canonicalForm(M value) {
    CanonicalJson form = canonical;
    if (form == null) {
      form = new CanonicalJson(message);
      canonical = form;
    }
    return form.of(value);
  }

  @Override
  public M decodeMessage(byte[] bytes) throws IOException {
    return decodeValue(bytes, message);
  }

  @Override
  public byte[] encodeState(S value) {
    return encodeValue(value, state);
  }

  @Override
  public S decodeState(byte[] bytes) throws IOException {
    return decodeValue(bytes, state);
  }

  @Override
  public <V> byte[] encodeValue(V value, Class<V> type) {
    return format(type).write(value);
  }

  @Override
  @SuppressWarnings("unchecked") // Class.cast would refuse a primitive type.
  public <V> V decodeValue(byte[] bytes, Class<V> type) throws IOException {
    if (ProtobufCodec.hasWritten(bytes)) {
      throw ProtobufCodec.changedCodec("Codec.protobuf wrote these bytes");
    }
    return (V) format(type).read(bytes, checksContent);
  }

  @Override
  public <V> boolean isEncodedAs(V value, Class<V> type, byte[] bytes) {
    return format(type).isEncodedAs(value, bytes);
  }

  private JsonFormat format(Class<?> type) {
    JsonFormat format = formats.get(type); // Unlike computeIfAbsent, this never takes a lock.
    return format == null ? formats.computeIfAbsent(type, newFormat) : format;
  }
}
