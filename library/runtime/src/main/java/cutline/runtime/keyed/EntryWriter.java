package cutline.runtime.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import cutline.runtime.network.Connection;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Encodes {@link KeyedEntries} that fit into a frame, without creating a message for each. */
final class EntryWriter {

  private final byte[] buffer = new byte[Connection.MAX_FRAME];
  private CodedOutputStream out = CodedOutputStream.newInstance(buffer);

  /**
   * Adds an entry, or returns {@code false} if there is no room. The first entry always fits.
   *
   * @param value {@code null} for an entry without a value
   */
  boolean add(String key, byte @Nullable [] value) {
    byte[] text = key.getBytes(UTF_8);
    int size = CodedOutputStream.computeByteArraySize(KeyedEntry.KEY_FIELD_NUMBER, text);
    if (value != null) {
      size += CodedOutputStream.computeByteArraySize(KeyedEntry.VALUE_FIELD_NUMBER, value);
    }
    if (!isEmpty() && out.getTotalBytesWritten() + Integer.BYTES + size > KeyedState.MAX_BYTES) {
      return false;
    }
    try {
      out.writeTag(KeyedEntries.ENTRIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(size);
      out.writeByteArray(KeyedEntry.KEY_FIELD_NUMBER, text);
      if (value != null) {
        out.writeByteArray(KeyedEntry.VALUE_FIELD_NUMBER, value);
      }
      return true;
    } catch (IOException e) {
      throw new AssertionError("the largest entry fits into a frame", e);
    }
  }

  boolean isEmpty() {
    return out.getTotalBytesWritten() == 0;
  }

  /** Returns the entries so far, and starts over. */
  byte[] take() {
    byte[] entries = Arrays.copyOf(buffer, out.getTotalBytesWritten());
    out = CodedOutputStream.newInstance(buffer);
    return entries;
  }
}
