package cutline.bench;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A lower bound for a snapshot's duration. One JVM per branch exchanges a snapshot's request,
 * markers, reports, decisions and replies over TCP. Each message is one byte, and nothing is
 * recorded.
 */
final class Floor implements AutoCloseable {

  final List<Child> members = new ArrayList<>();
  private final SocketChannel initiator;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1);

  Floor(int size) throws Exception {
    // Without Cutline's jars, which would slow down the start.
    String classes =
        Path.of(Floor.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
    List<Object> ports = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      members.add(
          new Child(
              classes,
              FloorMember.class.getName(),
              Stream.concat(Stream.of(size), ports.stream()).toArray()));
      ports.add(members.getLast().readNumber());
    }
    initiator = Child.connect((Long) ports.getFirst());
  }

  Duration round() throws IOException {
    long start = System.nanoTime();
    initiator.write(buffer.clear().put(FloorMember.REQUEST).flip());
    do {
      if (initiator.read(buffer.clear()) < 0) {
        throw new EOFException("a process of the floor has stopped");
      }
    } while (buffer.get(0) != FloorMember.DECISION);
    return Duration.ofNanos(System.nanoTime() - start);
  }

  @Override
  public void close() throws IOException {
    members.forEach(Child::close);
    initiator.close();
  }
}
