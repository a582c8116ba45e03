package cutline.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import cutline.api.Codec;
import cutline.api.Request;
import cutline.runtime.RequestMaps;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.wire.SavedRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and converts the {@link RequestMaps}. Methods throw an {@link IllegalArgumentException} for
 * an entry that can't be decoded.
 */
public final class SavedRequests {

  private SavedRequests() {}

  /** See {@link cutline.api.Node#forgotten}. */
  public static <M> List<Request<M>> forgotten(NodeAccess<?, M> access, Codec<?, M> codec) {
    List<Request<M>> all = new ArrayList<>();
    access
        .keyedState(RequestMaps.FORGOTTEN, SavedRequest.class)
        .forEach((key, saved) -> {
          String[] parts = key.split(" ", 2);
          all.add(request(access.name(), parts[0], parts[1], saved, codec));
        });
    return oldestFirst(all);
  }

  static <M> List<Request<M>> unanswered(String node, EncodedMaps maps, Codec<?, M> codec) {
    List<Request<M>> all = new ArrayList<>();
    for (String map : maps.names()) {
      boolean isService = map.startsWith(RequestMaps.SERVICE);
      if (isService || map.equals(RequestMaps.CLIENTS)) {
        String service = isService ? map.substring(RequestMaps.SERVICE.length()) : null;
        maps.entries(map)
            .forEach((key, bytes) ->
                all.add(
                    request(node, service, key.substring(map.length() + 1), parse(bytes), codec)));
      }
    }
    return oldestFirst(all);
  }

  private static <M> List<Request<M>> oldestFirst(List<Request<M>> requests) {
    return requests.stream().sorted(Comparator.comparing(Request::time)).toList();
  }

  private static <M> Request<M> request(
      String node, @Nullable String service, String id, SavedRequest saved, Codec<?, M> codec) {
    Instant time = Instant.EPOCH.plusNanos(saved.getMadeAt());
    return new Request<>(node, service, id, message(id, saved, codec), time);
  }

  /**
   * Converts all requests and replies. The hash of a client's request is dropped, because a repeat
   * would now have another. The ids stay, because the services may have seen them.
   */
  static <M> EncodedMaps convert(EncodedMaps maps, Codec<?, M> codec, Function<M, byte[]> encoder) {
    EncodedMaps converted = maps;
    for (String map : maps.names()) {
      if (RequestMaps.isReserved(map)) {
        SortedMap<String, ByteString> entries = maps.entries(map);
        entries.replaceAll((key, bytes) -> {
          SavedRequest saved = parse(bytes);
          M message = message(key.substring(map.length() + 1), saved, codec);
          return saved.toBuilder()
              .clearHash()
              .setMessage(ByteString.copyFrom(RequestMaps.requireFit(encoder.apply(message))))
              .build()
              .toByteString();
        });
        converted = converted.with(map, entries);
      }
    }
    return converted;
  }

  private static <M> M message(String id, SavedRequest saved, Codec<?, M> codec) {
    try {
      return codec.decodeMessage(saved.getMessage().toByteArray());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the request or reply '%s' can't be read: %s"
              .formatted(Untrusted.line(id), e.getMessage()),
          e);
    }
  }

  private static SavedRequest parse(ByteString bytes) {
    try {
      return SavedRequest.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("a saved request is corrupt", e);
    }
  }
}
