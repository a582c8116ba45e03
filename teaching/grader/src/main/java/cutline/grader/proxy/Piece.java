package cutline.grader.proxy;

import com.google.protobuf.ByteString;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Message;
import java.util.List;
import java.util.stream.Stream;

/**
 * Something that a program did on a connection, and that the proxy has yet to pass on.
 *
 * @param at when the proxy saw it
 * @param messages the messages that are complete with these bytes
 */
record Piece(Target target, Role role, long at, ByteString bytes, List<Message> messages) {

  enum Role {
    /** A new connection or the start of a message. It travels with the message that follows. */
    PREFIX,
    /** The first bytes that a branch sends to another one, if they aren't a message. */
    NAME,
    MESSAGE,
    /** The second half of a message that the proxy has split. */
    REST,
    /** Any other bytes, such as an acknowledgment. */
    OTHER,
    /** The sender has closed the connection. */
    END
  }

  /** The receiver's end of a connection. */
  interface Target {

    /** Starts to connect if necessary, and returns whether the connection is established. */
    boolean connect();

    void write(ByteString bytes, boolean isLast);
  }

  boolean has(Kind kind) {
    return messages.stream().anyMatch(message -> message.kind() == kind);
  }

  boolean sharesConnection(Piece other) {
    return target.equals(other.target);
  }

  Piece join(Piece next) {
    List<Message> all = Stream.concat(messages.stream(), next.messages.stream()).toList();
    return new Piece(target, next.role, at, bytes.concat(next.bytes), all);
  }
}
