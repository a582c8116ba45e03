package cutline.trace;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads a possibly untrusted UTF-8 file line by line, and limits the length of each line. */
final class TextLines {

  private static final int MAX_LINE = 64 * 1024;

  private final String name;
  private final InputStream in;
  private final ByteBuffer bytes = ByteBuffer.allocate(MAX_LINE);
  private final CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();

  /** Replaces a buffered stream, which would take a lock for each byte. */
  private final ByteBuffer unread = ByteBuffer.allocate(MAX_LINE).limit(0);

  /** The line that {@link #schema} has read ahead. */
  private @Nullable String peeked;

  private int line;
  private boolean cutOff;

  TextLines(String name, InputStream in) {
    this.name = name;
    this.in = in;
  }

  interface Reading<T> {
    T from(TextLines lines) throws EventLogException, IOException;
  }

  static <T> T read(Path file, Reading<T> reading) throws EventLogException {
    try (InputStream in = Files.newInputStream(file)) {
      if (Files.isDirectory(file)) {
        throw new EventLogException(file + " is a directory, not an event log");
      }
      return reading.from(new TextLines(file.toString(), in));
    } catch (NoSuchFileException e) {
      throw new EventLogException(file + ": no such file", e);
    } catch (AccessDeniedException e) {
      throw new EventLogException(file + ": permission denied", e);
    } catch (IOException e) {
      throw new EventLogException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  @Nullable String next() throws EventLogException, IOException {
    line++;
    if (peeked != null) {
      String text = peeked;
      peeked = null;
      return text;
    }
    int next = nextByte();
    if (next < 0) {
      return null;
    }
    bytes.clear();
    for (; next != '\n' && next >= 0; next = nextByte()) {
      if (!bytes.hasRemaining()) {
        throw error("the line is longer than 64 KiB");
      }
      bytes.put((byte) next);
    }
    cutOff = next < 0;
    try {
      return utf8.decode(bytes.flip()).toString();
    } catch (CharacterCodingException e) {
      throw error("the line is not UTF-8 text");
    }
  }

  private int nextByte() throws IOException {
    if (!unread.hasRemaining()) {
      unread.clear().limit(Math.max(0, in.read(unread.array())));
    }
    return unread.hasRemaining() ? Byte.toUnsignedInt(unread.get()) : -1;
  }

  /** Returns the schema that the next line names, if any, without consuming the line. */
  @Nullable String schema() throws EventLogException, IOException {
    peeked = next();
    String schema = peeked == null ? null : LogLine.parse(where(), peeked).optionalText("schema");
    line--;
    return schema;
  }

  /** Whether the file ended in the middle of the last line read, without a line break. */
  boolean isCutOff() {
    return cutOff;
  }

  String where() {
    return name + ":" + line + ": ";
  }

  EventLogException error(String message) {
    return new EventLogException(where() + message);
  }

  /** Creates the exception for an empty file. */
  EventLogException isEmpty(String schema) {
    return new EventLogException(
        "%s is empty; a log starts with {\"schema\":\"%s\",…}".formatted(name, schema));
  }
}
