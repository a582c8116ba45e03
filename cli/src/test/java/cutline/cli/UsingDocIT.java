package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.cli.testing.ClientBank;
import cutline.cli.testing.FreePorts;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.cli.testing.Tmux;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the programs print what the README and docs/use/bank.md show. The HTML comment before
 * each transcript names the processes that must be running. The test types each line that starts
 * with a prompt. All other lines must appear in the same order, but may contain different numbers
 * and names. The list of channels is skipped, because it differs in each run, and so is "…", which
 * stands for omitted lines.
 */
@Tag("long")
class UsingDocIT {

  private static final Pattern TRANSCRIPT =
      Pattern.compile("<!-- (\\w+) -->\n```\n\\$ (.*)\n((?s:.*?))```\n");

  private static final Pattern SNAPSHOT = Pattern.compile("Snapshot (\\S+) from");

  @TempDir private Path directory;

  private final List<AutoCloseable> running = new ArrayList<>();

  record Transcript(String setting, String command, List<String> lines) {

    @Override
    public String toString() {
      return command;
    }
  }

  private static String documents() throws IOException {
    return Files.readString(Path.of("../README.md"))
        + Files.readString(Path.of("../docs/use/bank.md"));
  }

  static Stream<Transcript> transcripts() throws IOException {
    Matcher matcher = TRANSCRIPT.matcher(documents());
    return matcher
        .results()
        .map(found ->
            new Transcript(found.group(1), found.group(2), found.group(3).lines().toList()));
  }

  private String command = "";

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : running.reversed()) {
      each.close();
    }
  }

  @Test
  void findsAllTranscripts() throws IOException {
    assertThat(transcripts()).hasSize(7);
    assertThat(documents().lines().filter(line -> line.startsWith("$ "))).hasSize(7);
  }

  @ParameterizedTest
  @MethodSource("transcripts")
  void theDocumentShowsTheActualOutput(Transcript transcript) throws Exception {
    Tmux terminal =
        Tmux.start(
            160,
            50,
            directory,
            Map.of("CUTLINE_RUNTIME_DIR", run().toString()),
            prepare(transcript));
    running.add(terminal);
    int from = 0;
    for (String line : transcript.lines()) {
      if (line.startsWith("> ")) {
        command = restoreSeen(line.substring(2), terminal);
        terminal.line(command);
      } else if (!shape(line).isEmpty()) {
        from = awaitShape(terminal, line, from) + 1;
      }
    }
  }

  private Path run() {
    return directory.resolve("run");
  }

  /**
   * Waits for a line that differs from {@code line} only in numbers and names, and returns its
   * index. Ignores the first {@code from} lines.
   */
  private int awaitShape(Tmux terminal, String line, int from) throws Exception {
    String wanted = shape(line);
    try {
      await()
          .atMost(SocketBank.TIMEOUT)
          .until(() -> {
            repeatIfNoBranchIsReady(terminal);
            return find(terminal, wanted, from) >= 0;
          });
    } catch (ConditionTimeoutException e) {
      assertThat(shapes(terminal)).as("what is printed").contains(wanted);
      throw e;
    }
    return find(terminal, wanted, from);
  }

  /**
   * Restores the first snapshot on the screen instead of the one in the document. On a busy
   * machine, another branch may have initiated it.
   */
  private static String restoreSeen(String command, Tmux terminal) throws Exception {
    if (!command.startsWith("b ")) {
      return command;
    }
    Matcher first = SNAPSHOT.matcher(String.join("\n", terminal.history()));
    assertThat(first.find()).isTrue();
    return "b " + first.group(1);
  }

  /**
   * On a busy machine, it may take a few seconds until a branch is ready. Until then, the program
   * rejects the command, so the test types the command again.
   */
  private void repeatIfNoBranchIsReady(Tmux terminal) throws Exception {
    List<String> lines = terminal.history().stream().filter(line -> !line.isBlank()).toList();
    if (lines.size() > 1
        && lines.getLast().strip().equals(">")
        && lines.get(lines.size() - 2).startsWith("No branch is ")) {
      terminal.line(command);
    }
  }

  private static int find(Tmux terminal, String wanted, int from) throws Exception {
    List<String> shapes = shapes(terminal);
    for (int index = from; index < shapes.size(); index++) {
      if (shapes.get(index).equals(wanted)) {
        return index;
      }
    }
    return -1;
  }

  private static List<String> shapes(Tmux terminal) throws Exception {
    return terminal.history().stream().map(UsingDocIT::shape).toList();
  }

  private static String shape(String line) {
    return line.replaceAll("\\d[\\d,.]*", "#")
        .replaceAll("# m?s\\b", "# s")
        .replace("transfers", "transfer")
        .replaceAll("\\b[A-D]\\b", "X")
        .replaceAll("\\$# from X to X( \\(# transfer.*\\))?|…", "")
        .replaceAll("\\s+", " ")
        .strip();
  }

  private List<String> prepare(Transcript transcript) throws Exception {
    String command = transcript.command();
    switch (transcript.setting()) {
      // Use any free port, and make the bank busier than in the document, so that money is always
      // in flight.
      case "demo" -> command += " --every 100ms --delay 0s..1s --web 0";
      case "alone" -> command = command.replace("9091", "" + FreePorts.one());
      case "branch" -> {
        int port = FreePorts.one();
        command = command.replace("9091", "" + port);
        int other = start("branch", "B", "0").port();
        Files.write(
            directory.resolve("branches.txt"),
            List.of("A 127.0.0.1 " + port, "B 127.0.0.1 " + other));
        start("controller", "4000", "branches.txt", "--interval", "300ms", "--every", "200ms");
      }
      case "branches" -> {
        startBranches();
        command += " --every 100ms";
      }
      case "bank" -> {
        startBranches();
        start("controller", "4000", "branches.txt", "--every", "20ms", "--delay", "0ms..300ms")
            .awaitOut(".*✓ exact");
      }
      case "clients" -> {
        ClientBank.write(
            directory.resolve("config.json"), "\"interval\": \"1h\", \"delay\": \"5s\"");
        for (Program other : List.of(start("client", "2"), start("client", "3"))) {
          other.awaitErr("Client \\d of 3 listening .*");
        }
      }
      default -> throw new AssertionError("unknown setting: " + transcript.setting());
    }
    List<String> words = new ArrayList<>(Arrays.asList(command.split(" ", -1)));
    String program = words.removeFirst();
    if (!program.equals("./cutline")) {
      words.addFirst(program.substring(2));
    }
    return Program.command(words.toArray(String[]::new));
  }

  private void startBranches() throws IOException {
    StringBuilder file = new StringBuilder();
    for (String name : List.of("A", "B")) {
      int port = start("branch", name, "0", "--store", "memory").port();
      file.append("%s 127.0.0.1 %d\n".formatted(name, port));
    }
    Files.writeString(directory.resolve("branches.txt"), file);
  }

  private Program start(String... arguments) throws IOException {
    Program program =
        Program.start(
            directory, Map.of("CUTLINE_RUNTIME_DIR", run().toString()), Program.command(arguments));
    running.add(program);
    return program;
  }
}
