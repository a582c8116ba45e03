package cutline.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupException;
import cutline.backup.model.BackupMethod;
import cutline.backup.model.Configuration;
import cutline.servers.PostgresCluster;
import cutline.services.BranchService;
import cutline.services.ServiceBank;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** A process that tests can kill or freeze. */
record Child(Process process) implements AutoCloseable {

  static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();

  /** Starts {@link #main} with a heap of 256 MB. */
  static Child start(Object... arguments) throws IOException {
    return startWith(Map.of(), arguments);
  }

  static Child startWith(Map<String, String> environment, Object... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                JAVA,
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName()));
    Stream.of(arguments).map(Object::toString).forEach(command::add);
    ProcessBuilder program = PostgresCluster.program(command);
    program.environment().putAll(environment);
    return new Child(program.start());
  }

  /** Runs a script that must succeed, and returns its output. */
  static String shell(String script, Path directory) throws Exception {
    List<String> bash = List.of("bash", "-e", "-o", "pipefail", "-c", script);
    return new Child(PostgresCluster.program(bash).directory(directory.toFile()).start())
        .assertSucceeds();
  }

  /**
   * Returns the code blocks of a page in {@code docs/backup}, from a heading to the next one of its
   * level.
   */
  static String commands(String page, String heading) throws IOException {
    String text = Files.readString(Path.of("../../docs/backup", page));
    String section =
        text.substring(text.indexOf(heading)).split("\n" + heading.split(" ", 2)[0] + " ", 2)[0];
    return Pattern.compile("(?s)```\n(.*?)```")
        .matcher(section)
        .results()
        .map(block -> block.group(1))
        .collect(Collectors.joining());
  }

  static void main(String[] arguments) throws Exception {
    try {
      switch (arguments[0]) {
        case "take" ->
            Backup.take(
                Configuration.parse(arguments[1]),
                Path.of(arguments[2]),
                BackupMethod.DUMP,
                System.out::println);
        case "restore" ->
            new Backup(Path.of(arguments[2]))
                .restore(Configuration.parse(arguments[1]), Trust.SIGNED, System.out::println);
        case "restore-almost" ->
            new Backup(Path.of(arguments[2]))
                .restore(Configuration.parse(arguments[1]), Trust.SIGNED, Child::exitBeforeTheEnd);
        default -> {
          ServiceBank bank = JsonMapper.shared().readValue(arguments[1], ServiceBank.class);
          try (var _ = new BranchService(bank, arguments[2], BankServers.CALM)) {
            System.in.readAllBytes(); // Ends when the test does.
          }
        }
      }
    } catch (BackupException e) {
      System.out.println(e.getMessage());
      System.exit(2);
    }
  }

  /**
   * Reads up to a line that starts with {@code start}, or to the end, and returns the last line.
   */
  String readUntil(String start) throws IOException {
    String last = "";
    while (!last.startsWith(start)) {
      String line = process.inputReader(UTF_8).readLine();
      if (line == null) {
        break;
      }
      last = line;
    }
    return last;
  }

  String assertSucceeds() throws Exception {
    String output = process.inputReader(UTF_8).readAllAsString();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  void signal(String name) throws Exception {
    new ProcessBuilder("sh", "-c", "kill -%s %d".formatted(name, process.pid())).start().waitFor();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  private static void exitBeforeTheEnd(String progress) {
    System.out.println(progress);
    if (progress.contains("Restored and verified")) {
      System.exit(0);
    }
  }
}
