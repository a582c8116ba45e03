package cutline.console.browser;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import cutline.console.Console;
import cutline.trace.EventLog;
import cutline.trace.LogHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("long")
class ReplayPageIT {

  private static final List<String> SCREENS =
      List.of("bank", "space-time", "snapshots", "compare", "learn");

  /** For each screen, an element that appears once the screen has loaded. */
  private static final List<String> SEEN =
      List.of("g.node", ".cut.chosen", "snapshot-gantt .part", "run-strip .read", ".card");

  private final Browser browser = new Browser();
  private final Console console = Consoles.replay();

  @AfterEach
  void close() {
    console.close();
    browser.close();
  }

  private Page open(String place) {
    Page page = browser.page();
    page.navigate(console.launchLink() + place);
    return page;
  }

  private String file(Download download) throws IOException {
    return Files.readString(download.path());
  }

  private Download choose(Page page, String entry) {
    page.locator("button.menu").click();
    return page.waitForDownload(() ->
        page.getByRole(
                com.microsoft.playwright.options.AriaRole.MENUITEM,
                new Page.GetByRoleOptions().setName(entry).setExact(true))
            .click());
  }

  @Test
  void keysSwitchScreensAndMoveThroughTheLog() {
    Page page = open("&t=100");
    Browser.awaitText(page.locator("timeline-bar .place"), "event 100 of 350");
    for (int i = 0; i < SCREENS.size(); i++) {
      page.keyboard().press(String.valueOf(i + 1));
      page.locator(SCREENS.get(i) + "-screen").waitFor();
      assertThat(page.locator("nav [aria-current]").count()).isOne();
    }
    page.keyboard().press("1");
    page.keyboard().press("ArrowRight");
    Browser.awaitText(page.locator("timeline-bar .place"), "event 101 of 350");
    page.keyboard().press("ArrowLeft");
    page.keyboard().press("ArrowLeft");
    Browser.awaitText(page.locator("timeline-bar .place"), "event 99 of 350");
    page.keyboard().press(" ");
    Browser.awaitText(page.locator("timeline-bar .place"), "event 1[0-9][0-9] of 350");
    page.keyboard().press(" ");
    page.keyboard().press("?");
    page.locator("dialog[open]").waitFor();
    page.keyboard().press("Escape");
    page.locator("dialog")
        .waitFor(
            new com.microsoft.playwright.Locator.WaitForOptions()
                .setState(com.microsoft.playwright.options.WaitForSelectorState.DETACHED));
    page.keyboard().press("t");
    assertThat(page.locator("state-table table").first().isVisible()).isTrue();
    page.keyboard().press("l");
    assertThat(page.url()).contains("t=").endsWith("#bank");
  }

  @Test
  void aLinkKeepsTheChosenSnapshotAndTheOtherScreensFollowTheNewest() {
    Page page = open("&t=135#snapshots");
    Locator title = page.locator(".titles h2");
    Browser.awaitText(title, "Snapshot .+");
    String first = title.textContent();
    page.keyboard().press("End");
    page.waitForCondition(
        () -> !Objects.equals(title.textContent(), first) && page.url().contains("t=350"));
    page.locator("[role=option]").first().click();
    page.waitForCondition(() -> page.url().contains("snapshot=A.1.1"));
    page.reload();
    Browser.awaitText(title, "Snapshot A.1.1");
  }

  @Test
  void keysWorkOnACyrillicKeyboard() {
    Page page = open("&t=100");
    page.locator("g.node").first().waitFor();
    page.locator("body").dispatchEvent("keydown", Map.of("key", "е", "code", "KeyT"));
    page.locator("body.tables").waitFor();
  }

  @Test
  void aBrowserWithoutAKeyIsToldHowToGetOne() {
    String link = console.launchLink();
    browser.page().navigate(link);
    Page page = browser.page();
    page.navigate(link);
    Browser.awaitText(page.locator("main"), "Open the “Page:” link .*");
    browser.complaints().removeIf(complaint -> complaint.contains("status of 401"));
  }

  @Test
  void theTotalIsTheSameEverywhereInTheLog() {
    Page page = open("&t=0");
    for (int seq : new int[] {0, 1, 57, 200, 311, 350}) {
      page.locator("timeline-bar > input").fill(String.valueOf(seq));
      Browser.awaitText(page.locator("timeline-bar .place"), "event %d of 350".formatted(seq));
      Browser.awaitText(page.locator("#total"), "\\$4,000");
    }
  }

  @Test
  void aLogWithoutATotalHasNoVerdictAboutIt() throws IOException {
    EventLog log = Consoles.log();
    LogHeader known = log.header();
    LogHeader header = new LogHeader(known.bank(), known.processes(), null, null, known.order());
    try (Console other = Consoles.replay(new EventLog(header, log.events()))) {
      Page page = browser.page();
      page.navigate(other.launchLink() + "&t=135");
      Browser.awaitText(page.locator("#snapshot + .verdict"), "complete");
      assertThat(page.locator("#total + .verdict").textContent()).isEmpty();
    }
  }

  @Test
  void aStraightenedCutIsVerticalAndNoMessageRunsBackwards() {
    Page page = open("&t=350#space-time");
    page.locator("space-time .cut.chosen").waitFor();
    assertThat(cutXs(page)).hasSizeGreaterThan(1);
    assertThat(page.locator("space-time .message.forward").count()).isPositive();
    page.locator("button.primary").click();
    page.waitForCondition(() -> cutXs(page).size() == 1);
    Object back =
        page.evaluate(
            "() => [...document.querySelectorAll('space-time .message:not(.marker)')].filter(l =>"
                + " Number(l.getAttribute('x1')) > Number(l.getAttribute('x2'))).length");
    assertThat(back).isEqualTo(0);
    assertThat(page.locator("p.verdict").textContent()).startsWith("✓").contains("= $4,000");
    page.keyboard().press("l");
    page.reload();
    page.waitForCondition(() -> cutXs(page).size() == 1);
  }

  @Test
  void aPhoneCanLeaveThePicture() {
    Page page = open("&t=350");
    page.setViewportSize(390, 664);
    page.locator("button.menu").click();
    page.getByText("Show only the picture").click();
    page.getByText("Show everything").click();
    page.locator("nav").waitFor();
  }

  private static List<String> cutXs(Page page) {
    String points = page.locator("space-time .cut.chosen polyline").getAttribute("points");
    return Arrays.stream(requireNonNull(points).split(" "))
        .map(point -> point.split(",", 2)[0])
        .distinct()
        .toList();
  }

  @Test
  void snapshotsShowTheSlowestBranchAndTheNaiveSum() {
    Page page = open("&t=350#snapshots");
    Browser.awaitText(page.locator("snapshots-screen .titles"), ".*under way.*");
    page.locator(".strip").focus();
    page.keyboard().press("ArrowLeft");
    Browser.awaitText(
        page.locator("snapshots-screen .titles"), ".*= \\$4,000, exact.*finished last.*");
    assertThat(page.locator("snapshot-gantt .part").count()).isEqualTo(4);
    page.keyboard().press("4");
    Browser.awaitText(page.locator(".panels section").first(), ".*\\$4,000\\s*✓ exact.*");
    Locator naive = page.locator(".panels section").last();
    Browser.awaitText(naive, ".*✗ \\$[\\d,]+ missing.*missed .* in flight.*");
    List<Long> amounts =
        Pattern.compile("\\$([\\d,]+) (?:missing|in flight|twice)")
            .matcher(naive.innerText())
            .results()
            .map(amount -> Long.valueOf(amount.group(1).replace(",", "")))
            .toList();
    assertThat(amounts).containsExactly(amounts.getFirst(), amounts.getFirst());
  }

  @Test
  void exportedFilesAreReadable() throws IOException {
    Page page = open("&t=350");
    Browser.awaitText(page.locator("timeline-bar .place"), "event 350 of 350");
    page.locator("g.node").first().waitFor();
    page.setViewportSize(1920, 1080); // Everything is enlarged.
    String picture = file(choose(page, "This picture as SVG"));
    assertThat(picture)
        .startsWith("<svg ")
        .contains("$1,507", "branch recording")
        .doesNotContain("var(--");
    Matcher money = Pattern.compile("<image [^>]*width=\"([\\d.]+)").matcher(picture);
    assertThat(money.find()).isTrue();
    Number width = (Number) page.locator("bank-stage").evaluate("e => e.clientWidth");
    assertThat(Double.parseDouble(money.group(1)))
        .isCloseTo(requireNonNull(width).doubleValue(), within(1.0));
    String log = file(choose(page, "ShiViz log"));
    // ShiViz parses logs with a JavaScript regular expression, so the test does the same.
    Object parsed =
        page.evaluate(
            """
            log => {
              const [parser, empty, ...lines] = log.trimEnd().split("\\n");
              const matches = [...lines.join("\\n").matchAll(new RegExp(parser, "g"))];
              return [empty, lines.length / 2, matches.filter(m => JSON.parse(m.groups.clock)[m.groups.host] > 0).length];
            }
            """,
            log);
    assertThat(parsed).isEqualTo(List.of("", 350, 350));
    assertThat(file(choose(page, "Event log (NDJSON)")).lines().count()).isEqualTo(351);
  }

  @ParameterizedTest
  @EnumSource(names = {"LIGHT", "DARK"})
  void everyScreenIsAccessible(ColorScheme colors) {
    Page page = browser.page(browser.context(1280, 800, colors, ReducedMotion.REDUCE));
    page.navigate(console.launchLink() + "&t=300");
    for (int i = 0; i < SCREENS.size(); i++) {
      page.keyboard().press(String.valueOf(i + 1));
      page.locator(SEEN.get(i)).first().waitFor();
      assertAccessible(page, colors, SCREENS.get(i));
    }
    page.locator(".card").first().click();
    page.locator(".lesson:not([hidden])").waitFor();
    page.locator("button.next").click();
    page.locator(".answers button").first().click();
    assertAccessible(page, colors, "lesson");
    page.locator("nav a").first().click();
    page.locator("bank-screen").waitFor();
    page.keyboard().press("t");
    page.locator("button.menu").click();
    assertAccessible(page, colors, "table and menu");
    page.keyboard().press("Escape");
    page.keyboard().press("?");
    assertAccessible(page, colors, "help");
  }

  private static void assertAccessible(Page page, ColorScheme colors, String where) {
    AxeBuilder axe = new AxeBuilder(page).setLegacyMode(true);
    if (colors == ColorScheme.DARK) {
      // Only the contrast depends on the colors. All other rules have already been checked with the
      // light colors.
      axe.withRules(List.of("color-contrast"));
    }
    assertThat(
            axe.analyze().getViolations().stream()
                .filter(found -> List.of("serious", "critical").contains(found.getImpact()))
                .map(found ->
                    where + ": " + found.getId() + " " + found.getNodes().getFirst().getHtml())
                .toList())
        .isEmpty();
  }

  @Test
  void thePageIsSmallerThan300KiB() {
    Page page = open("&t=0#learn");
    page.locator("learn-screen").waitFor();
    Number bytes =
        (Number)
            page.evaluate(
                "() => [...performance.getEntriesByType('navigation'),"
                    + " ...performance.getEntriesByType('resource')].filter(e =>"
                    + " !e.name.includes('/api/')).reduce((sum, e) => sum + e.decodedBodySize, 0)");
    assertThat(requireNonNull(bytes).longValue()).isBetween(50_000L, 300L * 1024);
  }
}
