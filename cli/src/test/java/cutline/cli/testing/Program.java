package cutline.cli.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

public final class Program implements AutoCloseable {

  private static final Pattern LISTENING =
      Pattern.compile("\\S+ listening on (\\d+)(?: \\(UDP\\))?,.*");

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private static final Path ROOT = Path.of(System.getProperty("cutline.root"));
  private static final boolean INTERRUPT_IGNORED = isInterruptIgnored();

  private final Process process;
  private final Path out;
  private final Path err;

  private Program(Process process, Path out, Path err) {
    this.process = process;
    this.out = out;
    this.err = err;
  }

  public static Program start(Path directory, String... arguments) throws IOException {
    return start(directory, Map.of(), command(arguments));
  }

  public static Program start(Path directory, Map<String, String> environment, List<String> command)
      throws IOException {
    Path out = Files.createTempFile(directory, "out", ".txt");
    Path err = Files.createTempFile(directory, "err", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder(heedingInterrupts(command))
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    builder.environment().put("CUTLINE_RUNTIME_DIR", runtime(directory).toString());
    builder.environment().putAll(environment);
    return new Program(builder.start(), out, err);
  }

  /**
   * Returns a command whose process reacts to SIGINT. If a script runs the tests in the background,
   * the tests ignore SIGINT, and so would every process that they start.
   */
  static List<String> heedingInterrupts(List<String> command) {
    if (!INTERRUPT_IGNORED) {
      return command;
    }
    List<String> heeding = new ArrayList<>(List.of("env", "--default-signal=INT"));
    heeding.addAll(command);
    return heeding;
  }

  private static boolean isInterruptIgnored() {
    try (Stream<String> status = Files.lines(Path.of("/proc/self/status"))) {
      return status
          .filter(line -> line.startsWith("SigIgn:"))
          .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 2) != 0);
    } catch (IOException e) {
      return false; // Only Linux has this file.
    }
  }

  public static Path runtime(Path directory) {
    return directory.resolve("runtime");
  }

  /** Returns a command that runs {@code cutline}, with the launchers of the release archive. */
  public static List<String> command(String... arguments) {
    if (arguments.length > 0 && List.of("branch", "client", "controller").contains(arguments[0])) {
      return script(
          "cli/target/bin/" + arguments[0], Arrays.copyOfRange(arguments, 1, arguments.length));
    }
    return script("cli/target/bin/cutline", arguments);
  }

  /** Returns a command that runs the script at this path in the repository. */
  public static List<String> script(String path, String... arguments) {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.addFirst(ROOT.resolve(path).toString());
    return command;
  }

  /** Returns a command that runs one of the tests' own classes. */
  public static List<String> command(Class<?> main, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    command.addAll(List.of(arguments));
    return command;
  }

  public Process process() {
    return process;
  }

  public List<String> out() throws IOException {
    return Files.readString(out, StandardCharsets.UTF_8).lines().toList();
  }

  /**
   * Returns the lines on standard error, except progress messages, because these depend on timing.
   */
  public List<String> err() throws IOException {
    return allErr().stream().filter(line -> !line.startsWith("waiting for ")).toList();
  }

  private List<String> allErr() throws IOException {
    return Files.readString(err, StandardCharsets.UTF_8).lines().toList();
  }

  public Program awaitErr(String regex) {
    return await(this::allErr, regex);
  }

  public Program awaitOut(String regex) {
    return await(this::out, regex);
  }

  private Program await(Callable<List<String>> lines, String regex) {
    Awaitility.await()
        .atMost(SocketBank.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(POLL_INTERVAL)
        .untilAsserted(() -> assertThat(lines.call()).anyMatch(l -> l.matches(regex), regex));
    return this;
  }

  public Program type(String... lines) throws IOException {
    for (String line : lines) {
      process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }
    process.getOutputStream().flush();
    return this;
  }

  public Program endInput() throws IOException {
    process.getOutputStream().close();
    return this;
  }

  public int port() throws IOException {
    awaitErr(LISTENING.pattern());
    for (String line : err()) {
      Matcher listening = LISTENING.matcher(line);
      if (listening.matches()) {
        return Integer.parseInt(listening.group(1));
      }
    }
    throw new AssertionError();
  }

  public Program signal(String name) throws IOException, InterruptedException {
    int failed =
        new ProcessBuilder("sh", "-c", "kill -%s %d".formatted(name, process.pid()))
            .inheritIO()
            .start()
            .waitFor();
    assertThat(failed).isZero();
    return this;
  }

  public int exitCode() throws InterruptedException {
    assertThat(process.waitFor(SocketBank.TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    return process.exitValue();
  }

  @Override
  public void close() {
    if (!process.isAlive()) {
      return; // Another program may have its process id by now, and would lose its children.
    }
    List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
    all.add(process.toHandle());
    Processes.end(all);
  }
}
