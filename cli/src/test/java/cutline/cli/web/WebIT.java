package cutline.cli.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.config.BankDefinition;
import cutline.cli.command.TlsOptions;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("long")
class WebIT {

  private static final Pattern LINK = Pattern.compile("Page: (http://127\\.0\\.0\\.1:\\d+)/.*");

  @TempDir private Path directory;

  private final HttpClient browser = HttpClient.newHttpClient();
  private String key = "";

  /**
   * Opens the link that a program has printed, stores the key from the response, and returns the
   * console's address.
   */
  private String open(Iterable<String> lines) throws Exception {
    for (String line : lines) {
      Matcher link = LINK.matcher(line);
      if (link.matches()) {
        HttpRequest launch =
            HttpRequest.newBuilder(URI.create(line.substring("Page: ".length()))).build();
        key =
            browser
                .send(launch, HttpResponse.BodyHandlers.discarding())
                .headers()
                .firstValue("Location")
                .orElseThrow()
                .replace("/?key=", "");
        return link.group(1);
      }
    }
    throw new AssertionError(lines);
  }

  private String get(String url) throws IOException, InterruptedException {
    return browser
        .send(
            HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Bearer " + key)
                .build(),
            HttpResponse.BodyHandlers.ofString())
        .body();
  }

  private int command(String console, String body) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(console + "/api/commands"))
            .header("Authorization", "Bearer " + key)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return browser.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private void awaitState(String console, String regex) {
    Pattern wanted = Pattern.compile(regex);
    await()
        .atMost(SocketBank.TIMEOUT)
        .until(() -> wanted.matcher(get(console + "/api/state")).find());
  }

  @Test
  @SuppressWarnings("try") // The test closes the branches early.
  void showsABankStartedByOthers() throws Exception {
    try (SocketBank branches = new SocketBank(3);
        ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      BankDefinition bank = branches.of(3_000);
      branches.takeExact(bank, 1);
      Queue<String> printed = new ConcurrentLinkedQueue<>();
      WebOptions webOptions =
          CommandLine.populateCommand(new WebOptions(), "--web", ":" + taken.getLocalPort());
      try (BankPage view =
          BankPage.open(
              webOptions,
              new TlsOptions(),
              bank.address(),
              "branches",
              SocketBank.TIMEOUT,
              SnapshotArchiver.NONE,
              printed::add)) {
        assertThat(Objects.requireNonNull(view)).isNotNull();
        assertThat(printed.peek())
            .matches(
                "Port %d is taken; the page is on port \\d+\\.".formatted(taken.getLocalPort()));
        String console = open(printed);
        assertThat(command(console, "{\"command\":\"kill\",\"process\":\"B1\"}")).isEqualTo(409);
        assertThat(command(console, "{\"command\":\"snapshot\"}")).isEqualTo(202);
        // Money that was already in flight when the console connected becomes known with the next
        // snapshot. Only then is the total certain.
        awaitState(console, "(?=.*\"inFlightTotal\":[1-9])(?=.*\"total\":3000,)");
        await() // On a busy machine, a snapshot may time out, so keep asking for more.
            .atMost(SocketBank.TIMEOUT)
            .pollInterval(Duration.ofSeconds(1))
            .until(() -> {
              command(console, "{\"command\":\"snapshot\"}");
              return get(console + "/api/snapshots").contains("\"status\":\"COMPLETE\"");
            });
        assertThat(get(console + "/api/state")).containsPattern("\"balances\":\\{[^}]*\"B1\":\\d+");
        branches.close();
        awaitState(
            console,
            "\"states\":\\{\"B0\":\"unreachable\",\"B1\":\"unreachable\",\"B2\":\"unreachable\"}");
      }
    }
  }

  @Test
  void showsAScenario() throws Exception {
    String scenario =
        Path.of("../teaching/scenarios/concurrent").toAbsolutePath().normalize().toString();
    try (Program run =
        Program.start(
            directory,
            "run",
            scenario + ".top",
            scenario + ".events",
            "--delays",
            scenario + ".delays",
            "--web",
            ":0")) {
      run.awaitErr(LINK.pattern());
      awaitState(open(run.err()), "\"mode\":\"simulation\".*\"total\":20,");
      assertThat(run.signal("INT").exitCode()).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({"home, true", "tmp, false"})
  void openPassesTheLinkInAPrivateFileThatDoesNotStay(String place, boolean isOpened)
      throws Exception {
    Path folder = Files.createDirectory(directory.resolve(place));
    Path opener =
        Files.writeString(directory.resolve("xdg-open"), "echo \"$@\" >draft; mv draft seen\n");
    assertThat(opener.toFile().setExecutable(true)).isTrue();
    Map<String, String> environment =
        Map.of(
            "PATH",
            directory + ":" + System.getenv("PATH"),
            "CUTLINE_JAVA_OPTS",
            "-Duser.home=%s/home -Djava.io.tmpdir=%1$s/tmp".formatted(directory));
    Path logs = Path.of("../teaching/assignment/logs/right").toRealPath();
    try (Program check =
        Program.start(
            directory,
            environment,
            Program.command(
                "check", logs + "/A.ndjson", logs + "/B.ndjson", "--web", ":0", "--open"))) {
      Path seen = directory.resolve("seen");
      await().atMost(SocketBank.TIMEOUT).until(() -> Files.exists(seen));
      assertThat(seen).content().startsWith("file:").doesNotContain("token");
      Path file = Path.of(URI.create(Files.readString(seen).strip()));
      assertThat(file).hasParent(folder);
      assertThat(Files.isHidden(file)).as("confined browsers can't read hidden files").isFalse();
      assertThat(Files.getPosixFilePermissions(file))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      if (isOpened) {
        String link = Files.readString(file).replaceFirst("(?s).*url=([^\"]*).*", "$1");
        awaitState(open(List.of("Page: " + link)), "\"mode\":\"replay\"");
        assertThat(file).doesNotExist();
      }
      assertThat(check.signal("INT").exitCode()).isZero();
      assertThat(file).doesNotExist();
    }
  }

  @Test
  void openAsksForAPage() {
    assertThat(new WebOptions().address().isWanted()).isFalse();
    WebOptions options = CommandLine.populateCommand(new WebOptions(), "--open");
    assertThat(options.address().isWanted()).isTrue();
  }

  @Test
  void refusesInvalidAddresses() {
    assertThat(CommandResult.run("demo", "--web", "99999").err())
        .contains("'99999' is invalid: enter a port from 0 to 65535, ADDRESS:PORT, or off");
    assertThat(CommandResult.run("demo", "--web", "0.0.0.0:8080").err())
        .contains("enter the address that browsers will use");
  }
}
