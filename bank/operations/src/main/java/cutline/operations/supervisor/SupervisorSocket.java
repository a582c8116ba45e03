package cutline.operations.supervisor;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * Accepts commands for a demo's branches from the user's other terminals. Each command is one line,
 * and so is its answer. Other users can't access the socket's directory.
 */
public final class SupervisorSocket implements AutoCloseable {

  private final Path socket;
  private final ServerSocketChannel server;
  private final UnaryOperator<String> commands;

  public SupervisorSocket(Path socket, UnaryOperator<String> commands) throws IOException {
    this.socket = socket;
    this.commands = commands;
    Files.deleteIfExists(socket);
    this.server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket));
    Thread.ofPlatform().name("supervisor").daemon().start(this::serve);
  }

  private void serve() {
    try {
      while (true) {
        SocketChannel client = server.accept();
        Thread.ofPlatform().daemon().start(() -> answer(client));
      }
    } catch (IOException e) {
      // The socket was closed, or the process has run out of file descriptors. Don't try again,
      // because every attempt might fail.
    }
  }

  private void answer(SocketChannel client) {
    try (client) {
      write(client, commands.apply(line(client)));
    } catch (IOException e) {
      // The other terminal has disconnected.
    }
  }

  public static String ask(Path socket, String command) throws IOException {
    if (!Files.exists(socket)) {
      throw new IOException("it no longer accepts commands");
    }
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      write(channel, command);
      return line(channel);
    }
  }

  private static void write(SocketChannel channel, String text) throws IOException {
    String line = text.replaceAll("\\p{Cntrl}+", " ").strip() + "\n";
    Channels.newOutputStream(channel).write(line.getBytes(StandardCharsets.UTF_8));
  }

  private static String line(SocketChannel channel) throws IOException {
    String line =
        new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8)).readLine();
    if (line == null) {
      throw new IOException("it has stopped");
    }
    return line;
  }

  @Override
  public void close() {
    try {
      server.close();
      Files.deleteIfExists(socket);
    } catch (IOException e) {
      // The operating system will close the socket when the process ends.
    }
  }
}
