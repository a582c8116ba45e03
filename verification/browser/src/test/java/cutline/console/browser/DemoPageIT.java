package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.WaitForSelectorState;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.cli.testing.Tmux;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("long")
class DemoPageIT {

  @TempDir private Path directory;

  private final Browser browser = new Browser();

  @AfterEach
  void close() {
    browser.close();
  }

  @Test
  void allScreensAgreeAfterTheKeysOfTheReadme() throws Exception {
    try (Tmux tmux = Consoles.demo(directory, "--every", "50ms", "--delay", "0s..1s")) {
      String link = Consoles.link(tmux);
      Page page = browser.page();
      page.setViewportSize(1280, 720);
      page.navigate(link);
      page.locator("g.node").first().waitFor();
      visitALesson(page);
      Browser.awaitText(page.locator("#in-flight"), "\\$[1-9].*");

      page.keyboard().press("s");
      page.locator("g.node[data-phase=recording]").first().waitFor();
      Browser.awaitText(page.locator(".last"), ".*= \\$4,000 ✓ exact.*");

      page.keyboard().press("n");
      Browser.awaitText(page.locator("#naive"), "\\$[\\d,]+");

      page.keyboard().press(" "); // Commands must return to the present.
      Browser.awaitText(page.locator(".mode"), "PAST");
      killBeforeThePresentHasLoaded(page);
      page.locator("g.node[data-phase=down]").first().waitFor();
      assertThat(page.locator("g.node[data-phase=down]").count()).isOne();
      Browser.awaitText(page.locator("#notices"), ".* killed\\. .*");
      // The killed branch might not have logged its last events. In that case, the page can't be
      // certain of the total.
      Browser.awaitText(page.locator(".total .verdict"), "(not certain)?");

      page.keyboard().press("s");
      Browser.awaitText(page.locator(".waiting"), ".*waiting for A.*");
      page.getByText("Cancel").click();
      Browser.awaitText(page.locator(".last"), ".*No total: canceled\\s+no report from A");
      page.keyboard().press("s");
      Browser.awaitText(page.locator(".waiting:visible"), ".*waiting for A.*");
      page.keyboard().press(" ");
      Browser.awaitText(page.locator(".mode"), "PAST");
      page.locator("timeline-bar > input").fill("1"); // Here, all branches were running.
      Browser.awaitText(page.locator("timeline-bar .place"), "event 1 of .*");
      page.keyboard().press("r");
      Browser.awaitText(page.locator(".mode"), "LIVE");
      page.waitForCondition(() -> page.locator("g.node[data-phase=down]").count() == 0);
      Browser.awaitText(page.locator(".last"), ".*= \\$4,000 ✓ exact.*");
      Browser.awaitText(page.locator("#total"), "\\$4,000");

      // The log may lack events of that snapshot, but not of the next ones.
      takeASnapshotAndCompareTheScreens(page);
      page.locator("[role=option]").first().click(); // Even a chosen snapshot gives way.
      takeASnapshotAndCompareTheScreens(page);
      page.keyboard().press("2");
      page.locator(".cut.chosen").waitFor();
      page.keyboard().press("x");
      Browser.awaitText(page.locator("p.verdict"), "✓ Every arrow .*");
      tmux.line("q");
      tmux.awaitLine("^Reproduce: .*");
    }
  }

  @Test
  void aSnapshotWhoseInitiatorIsKilledAtOnceGetsAnAnswer() throws Exception {
    try (Tmux tmux = Consoles.demo(directory, "--branches", "2", "--delay", "1s")) {
      Page page = browser.page();
      page.navigate(Consoles.link(tmux));
      page.locator("g.node").first().waitFor();
      page.keyboard().press("s");
      Browser.awaitText(page.locator(".last"), ".*✓ exact.*");
      page.locator("[data-process=B]").click();
      page.keyboard().type("sk");
      Browser.awaitText(page.locator(".waiting:visible"), ".* is waiting for B\\..*Cancel");
      tmux.awaitLine(".*napshot.* is waiting for B \\(killed\\)");
      assertThat(page.locator(".results, .last").allInnerTexts())
          .noneMatch(text -> text.contains("✓"));
      page.keyboard().press("2");
      page.getByText("Cancel").click();
      page.keyboard().press("1");
      Browser.awaitText(page.locator(".last"), ".*(No snapshot|No total): canceled.*");
      page.locator(".waiting")
          .waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.HIDDEN));
      assertThat(page.locator("footer").innerText()).doesNotContain("is waiting");
      tmux.awaitLine("^Snapshot (\\S+  )?canceled \\([^(]*");
    }
  }

  @Test
  void theSavedLogOfAControllersPageProvesItsSnapshots() throws Exception {
    try (Program a = Program.start(directory, "branch", "A", "0");
        Program b = Program.start(directory, "branch", "B", "0");
        Program controller = controller(a, b)) {
      Page page = pageOf(controller);
      page.waitForCondition(() -> snapshots(page).size() > 4);
      Path log = directory.resolve("saved.ndjson");
      Files.writeString(log, Browser.answer(page, "/api/export?format=ndjson"));
      CommandResult checked = CommandResult.run("check", "--json", log.toString());
      assertThat(checked.out())
          .doesNotContain("INCONSISTENT", "INCOMPLETE")
          .containsPattern("\"CONSISTENT\".*\"inFlightTotal\":[1-9]");
    }
  }

  @Test
  void aControllersPageDoesNotClaimToKnowOfAKill() throws Exception {
    try (Program a = Program.start(directory, "branch", "A", "0");
        Program b = Program.start(directory, "branch", "B", "0");
        Program controller = controller(a, b)) {
      Page page = pageOf(controller);
      Browser.awaitText(page.locator("#balances"), "\\$.*");
      b.signal("KILL");
      page.locator("[data-process=B][data-phase=unreachable]").waitFor();
      assertThat(page.locator("bank-stage .note").allTextContents()).containsOnly("not answering");
      Path log = directory.resolve("saved.ndjson");
      Files.writeString(log, Browser.answer(page, "/api/export?format=ndjson"));
      assertThat(log)
          .content()
          .contains("\"unreachable\"")
          .doesNotContain("\"kill\"", "\"restart\"");
      assertThat(CommandResult.run("check", log.toString()).err()).doesNotContain("must be");
    }
  }

  private Program controller(Program a, Program b) throws Exception {
    Files.writeString(
        directory.resolve("branches.txt"),
        "A 127.0.0.1 %d\nB 127.0.0.1 %d\n".formatted(a.port(), b.port()));
    String arguments =
        "controller 2000 branches.txt --web=:0 --interval=500ms --every=20ms --delay=300ms";
    return Program.start(directory, arguments.split(" ", -1));
  }

  private Page pageOf(Program controller) throws Exception {
    Page page = browser.page();
    page.navigate(
        controller.awaitErr("Page: .*").err().stream()
            .filter(line -> line.startsWith("Page: "))
            .findFirst()
            .orElseThrow()
            .substring("Page: ".length()));
    page.locator("g.node").first().waitFor();
    return page;
  }

  private static void killBeforeThePresentHasLoaded(Page page) {
    page.evaluate(
        """
        () => ["k", "Enter"].forEach(key =>
          document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true })))
        """);
  }

  private static void visitALesson(Page page) {
    page.keyboard().press("5");
    page.locator(".card").first().click();
    Locator place = page.locator(".lesson:not([hidden]) .place");
    Browser.awaitText(place, "step 1 .*");
    page.locator("button.next").click();
    Browser.awaitText(place, "step 2 .*");
    page.reload();
    Browser.awaitText(place, "step 2 .*");
    page.goBack();
    page.locator(".card").first().waitFor();
    page.goForward();
    Browser.awaitText(place, "step 2 .*");
    page.locator("nav a").first().click();
    Browser.awaitText(page.locator(".mode"), "LIVE");
    page.goBack();
    Browser.awaitText(place, "step 2 .*");
    page.locator(".lesson .quiet").click();
    page.locator(".card").first().waitFor();
    page.keyboard().press("1");
    page.locator("bank-screen g.node").first().waitFor();
  }

  private static void takeASnapshotAndCompareTheScreens(Page page) {
    int index = snapshots(page).size();
    page.keyboard().press("s");
    page.waitForCondition(() -> snapshots(page).path(index).path("naive").isObject());
    JsonNode snapshot = snapshots(page).get(index);
    String id = snapshot.get("id").stringValue();
    String balances = dollars(snapshot.get("balanceTotal"));
    String inFlight = dollars(snapshot.get("inFlightTotal"));
    assertThat(inFlight).isNotEqualTo("$0");

    String sum = "%s + %s in flight = $4,000".formatted(balances, inFlight);
    assertShows(page, "2", "space-time-screen", sum.replace(" +", " recorded +"), "snapshot " + id);
    assertShows(page, "1", ".last", id, sum.replace("in flight", "caught"));
    assertShows(page, "3", ".titles", id, sum);
    assertShows(page, "4", ".figure.snapshot", id, "$4,000");
    assertShows(
        page,
        "4",
        ".panels",
        id,
        "$4,000",
        balances,
        inFlight,
        dollars(snapshot.get("naive").get("sum")));
    // The kill may have left a gap in the log, but a whole snapshot has followed it.
    JsonNode errors = snapshot.get("naive").get("errors");
    if (errors.get("missed").asLong() > 0) {
      assertShows(page, "4", ".panels", "missed " + dollars(errors.get("missed")));
    }
    if (errors.get("twice").asLong() > 0) {
      assertShows(page, "4", ".panels", dollars(errors.get("twice")) + " twice");
    }
    assertThat(page.locator("#naive").isVisible()).as("a second naive sum").isFalse();
  }

  private static JsonNode snapshots(Page page) {
    return JsonMapper.shared().readTree(Browser.answer(page, "/api/snapshots"));
  }

  private static String dollars(JsonNode amount) {
    return String.format(Locale.ROOT, "$%,d", amount.longValue());
  }

  private static void assertShows(Page page, String key, String where, String... texts) {
    page.keyboard().press(key);
    Browser.awaitText(
        page.locator(where),
        Stream.of(texts).map(Pattern::quote).collect(Collectors.joining(".*", ".*", ".*")));
  }
}
