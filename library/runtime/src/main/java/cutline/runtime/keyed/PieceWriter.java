package cutline.runtime.keyed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import cutline.runtime.Connection;
import cutline.runtime.wire.KeyedEntries;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.KeyedPiece;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes the {@link KeyedEntries} of one piece, without creating a message for each entry. */
final class PieceWriter {

  /** Limits the time that the process spends on one piece. */
  private static final int MAX_KEYS = 1_000;

  private final byte[] buffer = new byte[Connection.MAX_FRAME];
  private final CodedOutputStream out = CodedOutputStream.newInstance(buffer);
  private int keys;
  private String last = "";

  /**
   * Adds an entry, or returns {@code false} if the piece is full. The first entry always fits.
   *
   * @param value {@code null} to skip a key that didn't exist at the cut
   */
  boolean add(String key, byte @Nullable [] value) {
    if (keys == MAX_KEYS || (value != null && !write(key.getBytes(UTF_8), value))) {
      return false;
    }
    keys++;
    last = key;
    return true;
  }

  /** Adds entries until the piece is full. Returns whether all of them have fit. */
  boolean addAll(Map<String, byte[]> entries) {
    for (Map.Entry<String, byte[]> entry : entries.entrySet()) {
      if (!add(entry.getKey(), entry.getValue())) {
        return false;
      }
    }
    return true;
  }

  private boolean write(byte[] key, byte[] value) {
    int size =
        CodedOutputStream.computeByteArraySize(KeyedEntry.KEY_FIELD_NUMBER, key)
            + CodedOutputStream.computeByteArraySize(KeyedEntry.VALUE_FIELD_NUMBER, value);
    int written = out.getTotalBytesWritten();
    if (written > 0 && written + Integer.BYTES + size > KeyedState.MAX_BYTES) {
      return false;
    }
    try {
      out.writeTag(KeyedEntries.ENTRIES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      out.writeUInt32NoTag(size);
      out.writeByteArray(KeyedEntry.KEY_FIELD_NUMBER, key);
      out.writeByteArray(KeyedEntry.VALUE_FIELD_NUMBER, value);
      return true;
    } catch (IOException e) {
      throw new AssertionError("the largest entry fits into a frame", e);
    }
  }

  KeyedPiece.Builder finish(boolean isLast) {
    return KeyedPiece.newBuilder()
        .setEntries(ByteString.copyFrom(buffer, 0, out.getTotalBytesWritten()))
        .setContinuesAfter(isLast ? "" : last);
  }
}
