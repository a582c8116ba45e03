package cutline.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One process's keyed state in a snapshot, as an encoded {@link KeyedEntries}. Decoded entries
 * would be many small objects, and the garbage collector would pause the process to copy them.
 *
 * <p>A key consists of the name of a map, a space, and the key in that map. Methods throw an {@link
 * IllegalArgumentException} if the bytes are invalid.
 */
final class EncodedMaps {

  private final String process;
  private final Encoded original;
  private final @Nullable Edit edits;

  /** The bytes with all edits, joined at the first use. */
  private volatile @Nullable ByteString joined;

  private static final class Encoded {
    final ByteString bytes;

    /** Each map's part of the bytes, found at the first use, so that only that map is decoded. */
    volatile @Nullable SortedMap<String, ByteString> parts;

    Encoded(ByteString bytes) {
      this.bytes = bytes;
    }
  }

  /**
   * The maps that have been replaced, as an immutable search tree. A copy shares all but one path
   * with it, so editing each of many maps doesn't take quadratic time. Sorting by a hash keeps the
   * tree shallow.
   */
  private record Edit(String name, ByteString bytes, @Nullable Edit low, @Nullable Edit high) {
    private static final Comparator<String> ORDER =
        Comparator.comparingInt((String name) -> name.hashCode() * 0x9e3779b9)
            .thenComparing(Comparator.naturalOrder());

    static Edit put(@Nullable Edit tree, String name, ByteString bytes) {
      if (tree == null) {
        return new Edit(name, bytes, null, null);
      }
      int order = ORDER.compare(name, tree.name);
      return new Edit(
          tree.name,
          order == 0 ? bytes : tree.bytes,
          order < 0 ? put(tree.low, name, bytes) : tree.low,
          order > 0 ? put(tree.high, name, bytes) : tree.high);
    }

    static @Nullable ByteString get(@Nullable Edit tree, String name) {
      if (tree == null || tree.name.equals(name)) {
        return tree == null ? null : tree.bytes;
      }
      return get(ORDER.compare(name, tree.name) < 0 ? tree.low : tree.high, name);
    }

    static void copy(@Nullable Edit tree, Map<String, ByteString> into) {
      if (tree != null) {
        into.put(tree.name, tree.bytes);
        copy(tree.low, into);
        copy(tree.high, into);
      }
    }
  }

  EncodedMaps(String process, ByteString bytes) {
    this(process, new Encoded(bytes), null);
  }

  private EncodedMaps(String process, Encoded original, @Nullable Edit edits) {
    this.process = process;
    this.original = original;
    this.edits = edits;
  }

  ByteString bytes() {
    ByteString all = edits == null ? original.bytes : joined;
    if (all == null) {
      all = ByteString.copyFrom(editedParts().values());
      joined = all;
    }
    return all;
  }

  Set<String> names() {
    return editedParts().keySet();
  }

  private SortedMap<String, ByteString> editedParts() {
    SortedMap<String, ByteString> all = new TreeMap<>(parts());
    Edit.copy(edits, all);
    all.values().removeIf(ByteString::isEmpty);
    return all;
  }

  /** Returns a copy of one map's encoded values. */
  SortedMap<String, ByteString> entries(String name) {
    ByteString edited = Edit.get(edits, name);
    ByteString part = edited == null ? parts().getOrDefault(name, ByteString.EMPTY) : edited;
    // A damaged file may have a key without a space. '!' is the character after the space.
    return decode(part).subMap(name + " ", name + "!");
  }

  /** Returns a copy of all encoded values. */
  SortedMap<String, ByteString> entries() {
    return decode(bytes());
  }

  private SortedMap<String, ByteString> decode(ByteString part) {
    SortedMap<String, ByteString> values = new TreeMap<>();
    forEach(part, entry -> values.put(entry.getKey(), entry.getValue()));
    return values;
  }

  void forEachKey(Consumer<String> visitor) {
    forEach(bytes(), entry -> visitor.accept(entry.getKey()));
  }

  private void forEach(ByteString part, Consumer<KeyedEntry> visitor) {
    try {
      CodedInputStream in = part.newCodedInput();
      while (in.readTag() != 0) { // KeyedEntries has only one field.
        visitor.accept(KeyedEntry.parseFrom(in.readByteArray()));
      }
    } catch (IOException e) {
      throw invalid(e);
    }
  }

  /** Returns a copy in which one map has other entries. It shares the bytes of the other maps. */
  EncodedMaps with(String name, SortedMap<String, ByteString> entries) {
    return new EncodedMaps(process, original, Edit.put(edits, name, encode(entries)));
  }

  static ByteString encode(Map<String, ByteString> entries) {
    KeyedEntries.Builder encoded = KeyedEntries.newBuilder();
    entries.forEach((key, value) -> encoded.addEntriesBuilder().setKey(key).setValue(value));
    return encoded.build().toByteString();
  }

  private SortedMap<String, ByteString> parts() {
    SortedMap<String, ByteString> found = original.parts;
    if (found == null) {
      try {
        found = split(original.bytes);
      } catch (IOException e) {
        throw invalid(e);
      }
      original.parts = found;
    }
    return found;
  }

  private static SortedMap<String, ByteString> split(ByteString bytes) throws IOException {
    SortedMap<String, ByteString> found = new TreeMap<>();
    CodedInputStream in = bytes.newCodedInput();
    String prefix = " ";
    int start = 0;
    while (!in.isAtEnd()) {
      int position = in.getTotalBytesRead();
      String key = nextKey(in);
      if (!key.startsWith(prefix)) {
        found.merge(prefix.strip(), bytes.substring(start, position), ByteString::concat);
        prefix = key.split(" ", 2)[0] + " ";
        start = position;
      }
    }
    found.merge(prefix.strip(), bytes.substring(start), ByteString::concat);
    found.values().removeIf(ByteString::isEmpty);
    return found;
  }

  /** Reads an entry's key, and skips its value. */
  private static String nextKey(CodedInputStream in) throws IOException {
    in.readTag();
    int outer = in.pushLimit(in.readRawVarint32());
    if (WireFormat.getTagFieldNumber(in.readTag()) != KeyedEntry.KEY_FIELD_NUMBER) {
      throw new InvalidProtocolBufferException("an entry doesn't start with its key");
    }
    String key = in.readStringRequireUtf8();
    in.skipRawBytes(in.getBytesUntilLimit());
    in.popLimit(outer);
    return key;
  }

  private IllegalArgumentException invalid(IOException cause) {
    return new IllegalArgumentException(
        "the keyed state of %s is invalid".formatted(process), cause);
  }
}
