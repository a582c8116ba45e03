package cutline.api;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SequenceWriter;

/**
 * One generator and one parser for many values of a type, because setting them up takes Jackson
 * longer than a small value does. Use this on one thread, and never again after an exception.
 */
final class JsonStreams {

  private static final byte[] NOTHING = {};

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final Input in = new Input();
  private final SequenceWriter generator;
  private final MappingIterator<Object> parser;

  /** Adds a space to each value. Otherwise, the parser would wait for more digits of a number. */
  private static final class Input extends InputStream {
    byte[] bytes = NOTHING;
    int position = 1;

    @Override
    public int read() {
      throw new UnsupportedOperationException("Jackson reads into its buffer");
    }

    @Override
    public int read(byte[] into, int offset, int room) {
      int length = Math.min(room, bytes.length - position);
      if (length < 0) {
        return -1;
      }
      System.arraycopy(bytes, position, into, offset, length);
      if (length < room) {
        into[offset + length++] = ' ';
      }
      position += length;
      return length;
    }
  }

  JsonStreams(ObjectWriter writer, ObjectReader reader) {
    generator = writer.withRootValueSeparator("").writeValues(out);
    parser = reader.readValues(reader.createParser(in));
  }

  byte[] write(Object value) {
    out.reset();
    generator.write(value);
    return out.toByteArray();
  }

  /** Reads the first value. If more follows, this object must not be used again. */
  Object read(byte[] bytes, int start) {
    in.bytes = bytes;
    in.position = start;
    return parser.nextValue();
  }
}
