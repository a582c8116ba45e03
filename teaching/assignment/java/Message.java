import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A message in bank.proto. You don't need to change this file. */
final class Message {

  enum Kind {
    NONE,
    INIT_BRANCH,
    TRANSFER,
    INIT_SNAPSHOT,
    MARKER,
    RETRIEVE_SNAPSHOT,
    RETURN_SNAPSHOT
  }

  /**
   * The values of each field. In a message that has arrived, texts and messages are still bytes.
   */
  private final Map<Integer, List<Object>> fields = new TreeMap<>();

  /** Creates a message with fields 1, 2, ...: a number, a text, a message, or a list of these. */
  static Message of(Object... values) {
    Message message = new Message();
    for (int index = 0; index < values.length; index++) {
      for (Object each : values[index] instanceof List<?> list ? list : List.of(values[index])) {
        message.add(index + 1, each);
      }
    }
    return message;
  }

  private void add(int field, Object value) {
    fields.computeIfAbsent(field, key -> new ArrayList<>()).add(value);
  }

  private List<Object> values(int field) {
    return fields.getOrDefault(field, List.of());
  }

  int number(int field) {
    return values(field).isEmpty() ? 0 : (int) values(field).get(0);
  }

  List<Integer> numbers(int field) {
    return values(field).stream().map(value -> (int) value).toList();
  }

  String text(int field) {
    return new String((byte[]) values(field).get(0), StandardCharsets.UTF_8);
  }

  List<Message> messages(int field) {
    return values(field).stream().map(value -> decode((byte[]) value)).toList();
  }

  /** Returns the kind of a BranchMessage, which is the number of its only field. */
  Kind kind() {
    return Kind.values()[fields.keySet().iterator().next()];
  }

  Message content() {
    return messages(kind().ordinal()).get(0);
  }

  static void send(Socket socket, Kind kind, Object... values) throws IOException {
    Message message = new Message();
    message.add(kind.ordinal(), of(values));
    byte[] bytes = message.encode();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    write(out, bytes.length);
    out.writeBytes(bytes);
    socket.getOutputStream().write(out.toByteArray());
  }

  /** Returns the next BranchMessage, or null at the end of the stream. */
  static Message receive(InputStream in) throws IOException {
    int length = read(in);
    return length < 0 ? null : decode(in.readNBytes(length));
  }

  private byte[] encode() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    fields.forEach((field, values) -> {
      for (Object value : values) {
        if (value instanceof Integer number) {
          write(out, field << 3);
          write(out, number);
        } else {
          byte[] bytes =
              value instanceof Message message
                  ? message.encode()
                  : value.toString().getBytes(StandardCharsets.UTF_8);
          write(out, field << 3 | 2);
          write(out, bytes.length);
          out.writeBytes(bytes);
        }
      }
    });
    return out.toByteArray();
  }

  private static Message decode(byte[] bytes) {
    Message message = new Message();
    try (InputStream in = new ByteArrayInputStream(bytes)) {
      for (int tag = read(in); tag >= 0; tag = read(in)) {
        int value = read(in);
        message.add(tag >> 3, (tag & 7) == 2 ? in.readNBytes(value) : (Object) value);
      }
    } catch (IOException e) {
      throw new AssertionError("reading from memory can't fail", e);
    }
    return message;
  }

  /** Writes a number, seven bits in each byte. */
  private static void write(ByteArrayOutputStream out, int number) {
    for (; number > 127; number >>= 7) {
      out.write(number & 127 | 128);
    }
    out.write(number);
  }

  /** Reads a number, or returns -1 at the end of the stream. */
  private static int read(InputStream in) throws IOException {
    int number = 0;
    for (int shift = 0; ; shift += 7) {
      int next = in.read();
      if (next < 0) {
        return -1;
      }
      number |= (next & 127) << shift;
      if (next < 128) {
        return number;
      }
    }
  }
}
