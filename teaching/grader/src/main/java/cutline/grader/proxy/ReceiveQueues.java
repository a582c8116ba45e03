package cutline.grader.proxy;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The connections with bytes that their receiver hasn't read yet, as {@code netstat} shows them.
 * Only Linux is supported; elsewhere, there seem to be none.
 */
final class ReceiveQueues {

  /** The receiver's and the sender's port of each connection, in hexadecimal. */
  private final Set<String> unread = new HashSet<>();

  ReceiveQueues() throws IOException {
    for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      if (Files.isReadable(table)) {
        Files.readAllLines(table).stream().skip(1).forEach(this::add);
      }
    }
  }

  /** A line starts like {@code 3: 0100007F:1F90 0100007F:D431 08 00000000:0000000F}. */
  private void add(String line) {
    String[] fields = line.strip().split("[ :]+", 9);
    if (Long.parseLong(fields[7], 16) > 1) { // The end of the stream counts as one byte.
      unread.add(fields[2] + fields[4]);
    }
  }

  boolean hasBytesFrom(Socket sender) {
    return unread.contains("%04X%04X".formatted(sender.getPort(), sender.getLocalPort()));
  }
}
