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

/**
 * A program that exchanges lines of text with this process. A Java class runs with this JVM's
 * flags.
 */
final class Child implements AutoCloseable {

  private final String name;
  private final Process process;

  Child(Class<?> main, Object... arguments) throws IOException {
    this(System.getProperty("java.class.path", ""), main.getName(), arguments);
  }

  /** {@code flags} override this JVM's. */
  Child(List<String> flags, Class<?> main, Object... arguments) throws IOException {
    this(
        main.getName(),
        java(flags, System.getProperty("java.class.path", ""), main.getName(), arguments));
  }

  Child(String classPath, String main, Object... arguments) throws IOException {
    this(main, java(List.of(), classPath, main, arguments));
  }

  Child(String name, ProcessBuilder program) throws IOException {
    this.name = name;
    this.process = program.start();
  }

  private static ProcessBuilder java(
      List<String> flags, String classPath, String main, Object... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    // These flags are tuned for Cutline's commands.
    command.removeIf(flag -> flag.startsWith("-XX:AOTCache=") || flag.startsWith("-XX:Tier3"));
    command.addAll(flags);
    command.addAll(List.of("-cp", classPath, main));
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
  }

  void tell(String line) throws IOException {
    process.outputWriter(UTF_8).append(line).append('\n').flush();
  }

  long readNumber() throws IOException, InterruptedException {
    return Long.parseLong(readLine());
  }

  String readLine() throws IOException, InterruptedException {
    String line = process.inputReader(UTF_8).readLine();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (line == null) {
      throw new IOException(name + " has stopped; see its output above");
    }
    return line;
  }

  long ask(String line) throws IOException, InterruptedException {
    tell(line);
    return readNumber();
  }

  /** Returns the resident memory in bytes, including what the process shares with others. */
  long memory() throws IOException, InterruptedException {
    try (Child ps =
        new Child("ps", new ProcessBuilder("ps", "-o", "rss=", "-p", "" + process.pid()))) {
      return 1024 * Long.parseLong(ps.readLine().strip());
    }
  }

  static SocketChannel connect(long port) throws IOException {
    return SocketChannel.open(loopback((int) port))
        .setOption(StandardSocketOptions.TCP_NODELAY, true);
  }

  static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  void kill() {
    var _ = process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
