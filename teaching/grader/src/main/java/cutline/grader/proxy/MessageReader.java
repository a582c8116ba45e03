package cutline.grader.proxy;

import static cutline.grader.traffic.Route.CONTROLLER;

import cutline.grader.traffic.BankMessage;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Route;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages in a stream of bytes, without knowing how the student's program separates
 * them. Ignores all other bytes, such as the name that some programs send first.
 */
final class MessageReader {

  private static final int MAX_LENGTH = 4_096;
  private static final int MAX_NAME = 100;

  /** What comes before each message. */
  private enum Framing {
    VARINT_LENGTH,
    INT_LENGTH,
    LITTLE_ENDIAN_LENGTH,
    NOTHING
  }

  /**
   * A message, and where it ends.
   *
   * @param end how many of the bytes passed to {@link #read} come before the message's end
   * @param length how many bytes the message has, including the length in front of it
   */
  record Found(BankMessage message, int end, int length) {

    int start() {
      return end - length;
    }
  }

  private final Set<Kind> expected;
  private List<Framing> framings = List.of(Framing.values());
  private byte[] incomplete = {};

  /** Looks only for the kinds of messages that belong on this route. */
  MessageReader(Route route) {
    if (route.from().equals(CONTROLLER)) {
      expected = EnumSet.of(Kind.INIT_BRANCH, Kind.INIT_SNAPSHOT, Kind.RETRIEVE_SNAPSHOT);
    } else {
      expected =
          route.isChannel()
              ? EnumSet.of(Kind.TRANSFER, Kind.MARKER)
              : EnumSet.of(Kind.RETURN_SNAPSHOT);
    }
  }

  /** Whether the last bytes may be the start of a message. */
  boolean isInMessage() {
    return incomplete.length > 0;
  }

  /** Returns the messages that these bytes complete. */
  List<Found> read(byte[] more) {
    int before = incomplete.length;
    ByteBuffer data = ByteBuffer.allocate(before + more.length);
    data.put(incomplete).put(more).flip();
    List<Found> found = new ArrayList<>();
    while (data.hasRemaining()) {
      int start = data.position();
      boolean mayBeIncomplete = false;
      Found next = null;
      for (Framing framing : framings) {
        try {
          next = message(framing, data.position(start));
        } catch (BufferUnderflowException e) {
          mayBeIncomplete = true;
        }
        if (next != null) {
          framings = List.of(framing);
          found.add(new Found(next.message(), next.end() - before, next.end() - start));
          // InitBranch comes first. Later, its first byte is just a line break.
          expected.remove(Kind.INIT_BRANCH);
          break;
        }
      }
      if (next == null && !mayBeIncomplete) {
        data.position(start + 1);
      } else if (next == null && !skipName(data.position(start))) {
        break;
      }
    }
    incomplete = Arrays.copyOfRange(data.array(), data.position(), data.limit());
    return found;
  }

  /**
   * Skips a name or a header that looks like the start of a long message. It is followed by whole
   * messages only, and these show how the program separates messages.
   */
  private boolean skipName(ByteBuffer data) {
    int end = Math.min(data.limit(), data.position() + MAX_NAME);
    for (int start = data.position() + 1;
        framings.contains(Framing.NOTHING) && start < end;
        start++) {
      for (Framing framing : framings) {
        if (areWhole(framing, data.duplicate().position(start))) {
          framings = List.of(framing);
          data.position(start);
          return true;
        }
      }
    }
    return false;
  }

  private boolean areWhole(Framing framing, ByteBuffer data) {
    try {
      while (data.hasRemaining()) {
        if (message(framing, data) == null) {
          return false;
        }
      }
      return true;
    } catch (BufferUnderflowException e) {
      return false;
    }
  }

  /** Returns {@code null} if no message starts here. */
  private @Nullable Found message(Framing framing, ByteBuffer data) {
    long total =
        switch (framing) {
          case VARINT_LENGTH -> varint(data);
          case INT_LENGTH -> data.getInt();
          case LITTLE_ENDIAN_LENGTH -> Integer.reverseBytes(data.getInt());
          case NOTHING -> -1;
        };
    if (total == 0) {
      return null;
    }
    int start = data.position();
    int tag = data.get();
    Kind kind = expected.stream().filter(each -> each.tag == tag).findFirst().orElse(null);
    if (kind == null) {
      return null;
    }
    long length = varint(data);
    if (length < 0
        || length > MAX_LENGTH
        || (framing != Framing.NOTHING && data.position() + length != start + total)) {
      return null;
    }
    byte[] body = new byte[(int) length];
    data.get(body);
    BankMessage message = BankMessage.parse(kind, body);
    return message == null ? null : new Found(message, data.position(), body.length);
  }

  private static long varint(ByteBuffer data) {
    long number = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = data.get();
      number |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return number;
      }
    }
    return -1;
  }
}
