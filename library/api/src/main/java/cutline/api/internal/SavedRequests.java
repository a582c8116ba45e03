package cutline.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import cutline.api.Codec;
import cutline.api.RefusedException;
import cutline.api.Request;
import cutline.runtime.ReservedMaps;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.node.NodeAccess;
import cutline.runtime.wire.SavedRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and converts the {@link ReservedMaps}. Methods throw an {@link IllegalArgumentException}
 * for an entry that can't be decoded.
 */
public final class SavedRequests {

  private SavedRequests() {}

  /** See {@link cutline.api.Node#forgotten}. */
  public static <M> List<Request<M>> forgotten(NodeAccess<?, M> access, Codec<?, M> codec) {
    List<Request<M>> all = new ArrayList<>();
    Map<String, SavedRequest> listed =
        access.keyedState(ReservedMaps.FORGOTTEN, SavedRequest.class);
    if (listed.containsKey(ReservedMaps.MORE_FORGOTTEN)) {
      throw new RefusedException(
          RefusedException.Reason.FAILED, ReservedMaps.whyUnlisted(access.name()));
    }
    listed.forEach((key, saved) -> {
      String[] parts = key.split(" ", 2);
      all.add(request(access.name(), parts[0], parts[1], saved, codec));
    });
    return oldestFirst(all);
  }

  static <M> List<Request<M>> unanswered(String node, EncodedMaps maps, Codec<?, M> codec) {
    List<Request<M>> all = new ArrayList<>();
    for (String map : maps.names()) {
      if (isUnanswered(map)) {
        boolean isService = map.startsWith(ReservedMaps.SERVICE);
        String service = isService ? map.substring(ReservedMaps.SERVICE.length()) : null;
        maps.entries(map)
            .forEach((key, bytes) ->
                all.add(
                    request(node, service, key.substring(map.length() + 1), parse(bytes), codec)));
      }
    }
    return oldestFirst(all);
  }

  static boolean isUnanswered(String map) {
    return map.startsWith(ReservedMaps.SERVICE) || map.equals(ReservedMaps.CLIENTS);
  }

  /**
   * Each node has its own keys, so an heir may inherit one that it already knows. That is harmless
   * only if both have given the same reply to the same message. Otherwise, a client could get
   * another's reply, or an answer could be missing.
   */
  static void requireNoClash(String leaving, EncodedMaps theirs, String heir, EncodedMaps own) {
    Map<String, SavedRequest> known = byKey(own);
    byKey(theirs)
        .forEach((key, inherited) -> {
          SavedRequest other = known.get(key);
          if (other != null
              && (other.getEndedAt() == 0
                  || inherited.getEndedAt() == 0
                  || !other.getHash().equals(inherited.getHash())
                  || !other.getMessage().equals(inherited.getMessage()))) {
            throw new IllegalArgumentException(
                ("%s and %s both have the request '%s': choose another heir, or take a snapshot"
                        + " after it has been answered and its reply has expired")
                    .formatted(leaving, heir, Untrusted.line(key.strip())));
          }
        });
  }

  /** Returns the requests and replies, each under its service, if any, a space and its key. */
  private static Map<String, SavedRequest> byKey(EncodedMaps maps) {
    Map<String, SavedRequest> all = new TreeMap<>();
    for (String map : maps.names()) {
      if (isUnanswered(map) || map.equals(ReservedMaps.REPLIES)) {
        int start =
            map.startsWith(ReservedMaps.SERVICE) ? ReservedMaps.SERVICE.length() : map.length();
        maps.entries(map).forEach((key, bytes) -> all.put(key.substring(start), parse(bytes)));
      }
    }
    return all;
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
      if (ReservedMaps.isReserved(map)) {
        SortedMap<String, ByteString> entries = maps.entries(map);
        entries.replaceAll((key, bytes) -> {
          SavedRequest saved = parse(bytes);
          M message = message(key.substring(map.length() + 1), saved, codec);
          return saved.toBuilder()
              .clearHash()
              .setMessage(ByteString.copyFrom(ReservedMaps.requireFit(encoder.apply(message))))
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
