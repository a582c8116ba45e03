package cutline.services;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message from one service to another.
 *
 * @param type tells the handler what kind of message this is
 * @param key messages with the same key arrive in order, provided that the earlier message's
 *     transaction committed before the later message was sent; {@code null} if the order doesn't
 *     matter
 * @param headers additional values, such as a trace id
 * @param payload the content, which is not copied. The whole message can be up to {@link
 *     Service#MAX_BYTES} bytes long
 */
@SuppressWarnings("ArrayRecordComponent")
public record Message(
    String type, @Nullable String key, Map<String, String> headers, byte[] payload) {

  public Message {
    // Map.copyOf would lose the order, and takes seconds for many similar names.
    headers = Collections.unmodifiableMap(new LinkedHashMap<>(headers));
  }

  public Message(String type, @Nullable String key, byte[] payload) {
    this(type, key, Map.of(), payload);
  }
}
