package cutline.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import cutline.api.Codec;
import cutline.api.Request;
import cutline.runtime.ReservedMaps;
import cutline.runtime.encoding.Untrusted;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.SavedRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a snapshot has of one process's {@link ReservedMaps}. The unanswered requests are among its
 * keyed state, and the rest is a stream from its journal. Only in a snapshot of version 0.2.0 is
 * all of it among the keyed state.
 *
 * <p>Methods throw an {@link IllegalArgumentException} for an entry that can't be decoded.
 */
final class SavedRequests {

  private SavedRequests() {}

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
    return all.stream().sorted(Comparator.comparing(Request::time)).toList();
  }

  static boolean isUnanswered(String map) {
    return map.startsWith(ReservedMaps.SERVICE) || map.equals(ReservedMaps.CLIENTS);
  }

  private static <M> Request<M> request(
      String node, @Nullable String service, String id, SavedRequest saved, Codec<?, M> codec) {
    Instant time = Instant.EPOCH.plusNanos(saved.getMadeAt());
    return new Request<>(node, service, id, message(id, saved.getMessage(), codec), time);
  }

  /** Returns the reserved entries of the keyed state, followed by the journal's. */
  static EntrySource all(EncodedMaps maps, EntrySource journal) {
    return visitor -> {
      maps.names().stream()
          .filter(ReservedMaps::isReserved)
          .forEach(
              map -> maps.entries(map).forEach((key, value) -> visitor.accept(entry(key, value))));
      journal.forEach(visitor);
    };
  }

  /** Changes the reserved entries. {@code keeps} says which of them stay. */
  static EncodedMaps edit(
      EncodedMaps maps, Predicate<KeyedEntry> keeps, UnaryOperator<KeyedEntry> change) {
    EncodedMaps edited = maps;
    for (String map : maps.names()) {
      if (ReservedMaps.isReserved(map)) {
        SortedMap<String, ByteString> entries = new TreeMap<>();
        maps.entries(map)
            .forEach((key, value) -> {
              if (keeps.test(entry(key, value))) {
                entries.put(key, change.apply(entry(key, value)).getValue());
              }
            });
        edited = edited.with(map, entries);
      }
    }
    return edited;
  }

  /** Like the other {@code edit}, but only when the result is read. */
  static EntrySource edit(
      EntrySource journal, Predicate<KeyedEntry> keeps, UnaryOperator<KeyedEntry> change) {
    return visitor ->
        journal.forEach(entry -> {
          if (keeps.test(entry)) {
            visitor.accept(change.apply(entry));
          }
        });
  }

  static boolean isInJournal(KeyedEntry entry) {
    return ReservedMaps.JOURNAL.contains(entry.getKey().split(" ", 2)[0]);
  }

  static boolean isReplyBefore(KeyedEntry entry, Instant time) {
    return entry.getKey().startsWith(ReservedMaps.REPLIES + " ")
        && parse(entry.getValue()).getEndedAt() < Adapters.nanos(time);
  }

  /**
   * Converts a request, an answer or a reply. The hash of a client's request is dropped, because a
   * repeat would now have another. The ids stay, because the services may have seen them.
   */
  static <M> KeyedEntry convert(KeyedEntry entry, Codec<?, M> codec, Function<M, byte[]> encoder) {
    String[] key = entry.getKey().split(" ", 2);
    SavedRequest saved = parse(entry.getValue());
    byte[] message = encoder.apply(message(key[key.length - 1], saved.getMessage(), codec));
    SavedRequest converted =
        saved.toBuilder().clearHash().setMessage(StoredProcess.message(message)).build();
    return entry(entry.getKey(), converted.toByteString());
  }

  private static KeyedEntry entry(String key, ByteString value) {
    return KeyedEntry.newBuilder().setKey(key).setValue(value).build();
  }

  static <M> M message(String id, ByteString encoded, Codec<?, M> codec) {
    try {
      return codec.decodeMessage(encoded.toByteArray());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the request or reply '%s' can't be read: %s"
              .formatted(Untrusted.line(id), e.getMessage()),
          e);
    }
  }

  static SavedRequest parse(ByteString bytes) {
    try {
      return SavedRequest.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("a saved request is corrupt", e);
    }
  }
}
