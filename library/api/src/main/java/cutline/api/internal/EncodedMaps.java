package cutline.api.internal;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import java.io.IOException;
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
  private final ByteString bytes;

  /** Each map's part of the bytes, found at the first use, so that only that map is decoded. */
  private volatile @Nullable SortedMap<String, ByteString> parts;

  EncodedMaps(String process, ByteString bytes) {
    this.process = process;
    this.bytes = bytes;
  }

  ByteString bytes() {
    return bytes;
  }

  Set<String> names() {
    return parts().keySet();
  }

  /** Returns a copy of one map's encoded values. */
  SortedMap<String, ByteString> entries(String name) {
    // A damaged file may have a key without a space. '!' is the character after the space.
    return decode(parts().getOrDefault(name, ByteString.EMPTY)).subMap(name + " ", name + "!");
  }

  /** Returns a copy of all encoded values. */
  SortedMap<String, ByteString> entries() {
    return decode(bytes);
  }

  private SortedMap<String, ByteString> decode(ByteString part) {
    SortedMap<String, ByteString> values = new TreeMap<>();
    forEach(part, entry -> values.put(entry.getKey(), entry.getValue()));
    return values;
  }

  void forEachKey(Consumer<String> visitor) {
    forEach(bytes, entry -> visitor.accept(entry.getKey()));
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
    SortedMap<String, ByteString> changed = new TreeMap<>(parts());
    changed.put(name, encode(entries));
    changed.values().removeIf(ByteString::isEmpty);
    EncodedMaps copy = new EncodedMaps(process, ByteString.copyFrom(changed.values()));
    copy.parts = changed;
    return copy;
  }

  static ByteString encode(Map<String, ByteString> entries) {
    KeyedEntries.Builder encoded = KeyedEntries.newBuilder();
    entries.forEach((key, value) -> encoded.addEntriesBuilder().setKey(key).setValue(value));
    return encoded.build().toByteString();
  }

  private SortedMap<String, ByteString> parts() {
    SortedMap<String, ByteString> found = parts;
    if (found == null) {
      try {
        found = split();
      } catch (IOException e) {
        throw invalid(e);
      }
      parts = found;
    }
    return found;
  }

  private SortedMap<String, ByteString> split() throws IOException {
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
