package cutline.grader.proxy;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** The proxy's socket to one of a connection's two programs. No method blocks. */
final class Endpoint implements Piece.Target {

  private final String program;
  private final SocketAddress address;
  private final Selector selector;
  private final Recording recording;
  private @Nullable SocketChannel socket;
  private @Nullable SelectionKey key;
  private ByteString unsent = ByteString.EMPTY;
  private boolean isOutputEnded;
  private long writtenAt;
  private boolean isUnread;
  boolean isInputEnded;

  /** If {@code socket} is {@code null}, {@link #connect} connects to {@code address}. */
  Endpoint(
      String program,
      @Nullable SocketChannel socket,
      SocketAddress address,
      Selector selector,
      Recording recording) {
    this.program = program;
    this.socket = socket;
    this.address = address;
    this.selector = selector;
    this.recording = recording;
  }

  @Override
  public boolean connect() {
    if (key != null) {
      return true;
    }
    try {
      if (socket == null || !socket.isOpen()) {
        socket = SocketChannel.open();
        socket.configureBlocking(false);
        recording.unreachable.putIfAbsent(program, recording.now);
        socket.connect(address);
      }
      boolean isDialing = recording.unreachable.containsKey(program) && !socket.isBlocking();
      if (socket.finishConnect()) {
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
        key = socket.register(selector, SelectionKey.OP_READ);
        if (isDialing) {
          recording.unreachable.remove(program);
        }
      }
    } catch (IOException e) {
      close(); // The branch may listen again by the next attempt.
    }
    return key != null;
  }

  /**
   * Returns how long ago the last bytes and the end were written; 0 if the output is still open.
   */
  long sinceEnd() {
    return isOutputEnded ? recording.now - writtenAt : 0;
  }

  /** Whether the program has caught up with this connection since the previous call. */
  boolean hasJustBeenRead(ReceiveQueues queues) {
    boolean wasUnread = isUnread;
    isUnread = queues.hasBytesFrom(requireNonNull(socket).socket());
    return wasUnread && !isUnread;
  }

  boolean isReadable() {
    return !isInputEnded && key != null && selector.selectedKeys().contains(key);
  }

  /** Returns the bytes that have arrived, or {@code null} if no more will come. */
  @Nullable ByteString read(ByteBuffer buffer) {
    try {
      if (requireNonNull(socket).read(buffer.clear()) >= 0) {
        return ByteString.copyFrom(buffer.flip());
      }
    } catch (IOException e) {
      // A reset ends the input, too.
    }
    isInputEnded = true;
    requireNonNull(key).cancel();
    return null;
  }

  @Override
  public void write(ByteString bytes, boolean isLast) {
    unsent = unsent.concat(bytes);
    isOutputEnded |= isLast;
    writtenAt = recording.now;
    flush();
  }

  /** Writes as much as the socket takes, and returns whether both directions have ended. */
  boolean flush() {
    try {
      if (!unsent.isEmpty()) {
        unsent = unsent.substring(requireNonNull(socket).write(unsent.asReadOnlyByteBuffer()));
      }
      if (isOutputEnded && unsent.isEmpty()) {
        requireNonNull(socket).shutdownOutput();
      }
    } catch (IOException e) {
      unsent = ByteString.EMPTY; // The program has closed its end.
    }
    return isInputEnded && isOutputEnded && unsent.isEmpty();
  }

  void close() {
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException e) {
      // The socket is released anyway.
    }
  }
}
