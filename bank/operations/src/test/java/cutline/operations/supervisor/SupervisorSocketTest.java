package cutline.operations.supervisor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupervisorSocketTest {

  @TempDir private Path directory;
  private Path socket = Path.of("");

  @BeforeEach
  void path() {
    socket = directory.resolve("socket");
  }

  private SupervisorSocket open() throws IOException {
    return new SupervisorSocket(socket, command -> "done: " + command);
  }

  @Test
  void answersCommands() throws Exception {
    try (SupervisorSocket _ = open()) {
      assertThat(SupervisorSocket.ask(socket, "restart Zoë")).isEqualTo("done: restart Zoë");
      // A line break in a command must not start a second command.
      assertThat(SupervisorSocket.ask(socket, "kill A\nkill B")).isEqualTo("done: kill A kill B");
    }
    assertThat(socket).doesNotExist();
    assertThatThrownBy(() -> SupervisorSocket.ask(socket, "kill C"))
        .isInstanceOf(IOException.class)
        .hasMessage("it no longer accepts commands");
  }

  @Test
  void silentClientsDoNotBlockOthers() throws Exception {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(socket);
    try (SupervisorSocket _ = open();
        SocketChannel _ = SocketChannel.open(address)) {
      SocketChannel.open(address).close();
      assertThat(SupervisorSocket.ask(socket, "kill C")).isEqualTo("done: kill C");
    }
  }

  @Test
  void replacesASocketThatWasLeftOver() throws Exception {
    ServerSocketChannel left = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    left.bind(UnixDomainSocketAddress.of(socket)).close();
    assertThat(socket).exists();
    assertThatThrownBy(() -> SupervisorSocket.ask(socket, "kill C"))
        .isInstanceOf(IOException.class);
    try (SupervisorSocket _ = open()) {
      assertThat(SupervisorSocket.ask(socket, "kill C")).isEqualTo("done: kill C");
    }
  }
}
