package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import cutline.console.Console;
import cutline.console.web.AccessKeys;
import cutline.trace.EventDetails;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the page shows after kills, silences and restores. */
@Tag("long")
class FaultsPageIT {

  private static final List<String> NAMES = List.of("A", "B");

  /** Plays the whole log, and returns the events after which the page and the server disagree. */
  private static final String DISAGREEMENTS =
      """
      async () => {
        const [{ get }, { CutState }] =
          await Promise.all(["api.js", "cut-state.js"].map(file => import(new URL(file, location.href))));
        const json = await get("/api/state", { at: 0, events: 2000 });
        const state = new CutState(json, []);
        const found = json.events.some(({ correction }) => correction?.arrived.length) ? [] : ["nothing was lost"];
        for (const event of json.events) {
          state.apply(event);
          const { total, uncertain } = await get("/api/state", { at: event.seq });
          if (state.total !== total || state.uncertain !== uncertain || (!uncertain && total !== 2000)) {
            found.push(`${event.seq}: ${state.total} and ${total}`);
          }
        }
        return found;
      }
      """;

  private final Browser browser = new Browser();
  private final Console console = Consoles.live(0, new AccessKeys(), NAMES);
  private final ScriptedBank bank = new ScriptedBank(console.log());
  private final Page page = browser.page();

  @AfterEach
  void close() {
    console.close();
    browser.close();
  }

  private void open(String screen) {
    page.navigate(console.launchLink() + "#" + screen);
    await("#total", "\\$2,000");
  }

  private void await(String where, String pattern) {
    Browser.awaitText(page.locator(where), pattern);
  }

  private void snapshot(int number) {
    bank.record("A", "A.1." + number);
    bank.deliverAll();
  }

  private static double number(Locator element, String expression) {
    return Double.parseDouble(String.valueOf(element.evaluate("e => " + expression)));
  }

  @Test
  void aSilentBranchIsNotDrawnAsKilled() {
    open("bank");
    bank.record("A", "A.1.1");
    bank.add("B", new EventDetails.Unreachable());
    await("bank-stage .note", "not answering");
    page.reload();
    await("bank-stage .note", "not answering");
    await(".waiting", "Snapshot A.1.1 is waiting for B.*");
    bank.add("B", new EventDetails.Reachable());
    bank.deliverAll();
    page.keyboard().press("2");
    await("space-time .legend", ".*stops answering.*answers again.*");
    assertThat(page.locator("space-time").textContent()).doesNotContain("kill", "restart");
  }

  @Test
  void anUncertainTotalIsNeverMarkedWrongAndIsCorrectedWithoutARequest() {
    open("bank");
    page.route("**/api/state*", _ -> {});
    bank.send("AB", 82);
    bank.lose("B", () -> bank.deliver("AB"));
    await(".figure.total", ".*\\$2,082\\s*not certain");
    page.unrouteAll();
    page.reload();
    await(".figure.total", ".*\\$2,082\\s*not certain");
    page.route("**/api/state*", _ -> {});
    bank.send("AB", 5);
    bank.deliver("AB");
    await(".figure.total", ".*\\$2,000");
  }

  @Test
  void thePageHasTheServersTotalAfterEveryEvent() {
    Random random = new Random(1);
    List<String> inFlight = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      if (random.nextInt(4) >= inFlight.size()) {
        inFlight.add(random.nextBoolean() ? "AB" : "BA");
        bank.send(inFlight.getLast(), 1L + random.nextInt(20));
      } else {
        String channel = inFlight.remove(random.nextInt(inFlight.size()));
        if (random.nextInt(6) == 0) {
          bank.lose(channel.substring(1), () -> bank.deliver(channel));
        } else {
          bank.deliver(channel);
        }
      }
    }
    page.navigate(console.launchLink());
    await("#total", "\\$.*");
    assertThat(page.evaluate(DISAGREEMENTS)).isEqualTo(List.of());
  }

  @Test
  void aVoidedTransferEndsAtTheRestore() {
    snapshot(1);
    for (int i = 1; i <= 3; i++) {
      bank.add("A", new EventDetails.Send("B", "void" + i, 10, null));
    }
    NAMES.forEach(name -> bank.add(name, new EventDetails.Restore("A.1.1", 1_000L)));
    snapshot(2);
    for (int i = 0; i < 20; i++) { // The log continues after the diagram.
      bank.send("AB", 1);
      bank.deliver("AB");
    }
    open("space-time");
    await(".cut-name.chosen", "cut of snapshot A.1.2");
    double restore = number(page.locator(".event.back").last(), "e.transform.baseVal[0].matrix.e");
    assertThat(page.locator(".message.voided").all())
        .hasSize(3)
        .allSatisfy(arrow -> {
          assertThat(number(arrow, "e.x1.baseVal.value")).isLessThan(restore);
          assertThat(number(arrow, "e.x2.baseVal.value")).isBetween(restore - 1, restore + 1);
        });
    await("space-time .legend", ".*voided by a restore.*");
  }

  @Test
  void compareSaysWhyASnapshotHasNoSumsAndOffersTheOthers() {
    snapshot(1);
    bank.add("B", new EventDetails.Kill());
    bank.record("A", "A.1.2");
    bank.deliver("AB BA");
    bank.add("B", new EventDetails.Restart(1_000L));
    open("compare");
    await(".empty", "Snapshot A.1.2 has no sums to compare: it waited for B, .*");
    Queue<Route> held = new ArrayDeque<>();
    page.route("**/api/log?*", held::add);
    page.locator("[role=option]").first().click();
    page.waitForCondition(() -> !held.isEmpty());
    await(".empty", "Loading…");
    held.remove().resume();
    await(".panels:visible", "Snapshot A.1.1.*right: nothing was moving.*");
  }

  @Test
  void theStripStaysWhereTheUserHasScrolledIt() {
    for (int number = 1; number <= 60; number++) {
      snapshot(number);
    }
    open("snapshots");
    await("[aria-selected=true] .id", "A.1.60");
    Locator strip = page.locator("snapshot-strip");
    assertThat(number(strip, "e.scrollLeft")).isGreaterThan(400);
    strip.evaluate("e => e.scrollLeft = 300");
    Locator tenth = page.locator("[role=option][title^='A.1.10:']");
    double place = Browser.box(tenth).x;
    snapshot(61); // The oldest snapshot leaves the strip.
    await("[aria-selected=true] .id", "A.1.61");
    assertThat(Browser.box(tenth).x).isBetween(place - 1, place + 1);
  }

  @Test
  void aSmallScreenHasRoomForThePicture() {
    page.setViewportSize(664, 390);
    open("bank");
    assertThat(Browser.box(page.locator("bank-screen .picture")).height).isGreaterThan(240);
    assertThat(Browser.box(page.locator("bank-stage")).width).isGreaterThan(360);
    page.setViewportSize(390, 664);
    page.keyboard().press("f");
    page.waitForCondition(() -> Browser.box(page.locator("bank-stage")).height > 600);
  }

  @Test
  void aPhoneHeldSidewaysShowsALessonsQuestionBesideItsPicture() {
    page.setViewportSize(664, 390);
    open("bank");
    page.navigate(page.url().replaceAll("[?#].*", "") + "?lesson=marker-records-again&t=9#learn");
    for (String part : List.of(".answers", ".lesson bank-stage")) {
      page.locator(part).waitFor();
      var box = Browser.box(page.locator(part));
      assertThat(List.of(box.y, box.y + box.height)).as(part).allMatch(y -> y >= 0 && y <= 391);
    }
  }
}
