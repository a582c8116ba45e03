package cutline.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A Java program with this JVM's flags, which exchanges lines of text with this process. */
final class Child implements AutoCloseable {

  private final String main;
  private final Process process;

  Child(Class<?> main, Object... arguments) throws IOException {
    this(System.getProperty("java.class.path", ""), main.getName(), arguments);
  }

  Child(String classPath, String main, Object... arguments) throws IOException {
    this.main = main;
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", classPath, main));
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  void tell(String line) throws IOException {
    process.outputWriter(UTF_8).append(line).append('\n').flush();
  }

  long readNumber() throws IOException, InterruptedException {
    String line = process.inputReader(UTF_8).readLine();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (line == null) {
      throw new IOException(main + " has stopped; see its output above");
    }
    return Long.parseLong(line);
  }

  long ask(String line) throws IOException, InterruptedException {
    tell(line);
    return readNumber();
  }

  static SocketChannel connect(long port) throws IOException {
    return SocketChannel.open(loopback((int) port))
        .setOption(StandardSocketOptions.TCP_NODELAY, true);
  }

  static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Override
  public void close() {
    var _ = process.destroyForcibly().onExit().join();
  }
}
