package cutline.runtime.keyed;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.UnsafeByteOperations;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes {@link KeyedEntries} one at a time. A saved snapshot, or a chunk of old values that
 * version 0.1.0 has written, may be too large for the heap to hold twice.
 */
final class EntryReader {

  private final CodedInputStream in;

  EntryReader(byte[] entries) {
    this(UnsafeByteOperations.unsafeWrap(entries));
  }

  EntryReader(ByteString entries) {
    in = entries.newCodedInput();
  }

  /** Returns the next entry; {@code null} after the last. */
  @Nullable KeyedEntry next() throws MalformedException {
    try {
      // KeyedEntries has only one field.
      return in.readTag() == 0
          ? null
          : in.readMessage(KeyedEntry.parser(), ExtensionRegistryLite.getEmptyRegistry());
    } catch (IOException e) {
      throw new MalformedException("not a valid protocol buffer", e);
    }
  }

  void forEach(Consumer<KeyedEntry> reader) throws MalformedException {
    for (KeyedEntry entry = next(); entry != null; entry = next()) {
      reader.accept(entry);
    }
  }
}
