package cutline.runtime.keyed;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import cutline.runtime.network.Connection;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import java.io.IOException;
import java.util.Arrays;

/** Encodes {@link KeyedEntries} that fit into a frame, without creating a message for each. */
final class EntryWriter {

  private final byte[] buffer = new byte[Connection.MAX_FRAME];
  private CodedOutputStream out = CodedOutputStream.newInstance(buffer);

  /** Adds an entry, or returns {@code false} if there is no room. The first entry always fits. */
  boolean add(Cell cell) {
    byte[] data = cell.data();
    int valueStart = cell.valueStart();
    int keyLength = valueStart - Cell.KEY_START;
    int valueLength = data.length - valueStart;
    int size = fieldSize(keyLength) + (cell.hasValue() ? fieldSize(valueLength) : 0);
    if (!isEmpty() && out.getTotalBytesWritten() + Integer.BYTES + size > KeyedState.MAX_BYTES) {
      return false;
    }
    try {
      out.writeTag(KeyedEntries.ENTRIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(size);
      out.writeByteArray(KeyedEntry.KEY_FIELD_NUMBER, data, Cell.KEY_START, keyLength);
      if (cell.hasValue()) {
        out.writeByteArray(KeyedEntry.VALUE_FIELD_NUMBER, data, valueStart, valueLength);
      }
      return true;
    } catch (IOException e) {
      throw new AssertionError("the largest entry fits into a frame", e);
    }
  }

  /** Counts a tag of one byte, the length, and the content. */
  private static int fieldSize(int length) {
    return 1 + CodedOutputStream.computeUInt32SizeNoTag(length) + length;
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
