package cutline.console.browser;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.microsoft.playwright.APIResponse;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Request;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import cutline.cli.testing.FreePorts;
import cutline.console.Console;
import cutline.console.web.AccessKeys;
import cutline.core.ChannelOrder;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import cutline.trace.LocalEvent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LivePageIT {

  private static final List<String> NAMES = List.of("A", "B", "C", "D");
  private static final long DELAY = 600_000;

  /** How long to wait until the page has received an event, in milliseconds. */
  private static final double EVENT_DELAY = 500;

  private static final Pattern STATE_OR_LOG = Pattern.compile("/api/(state|log)\\?");

  private final Browser browser = new Browser();
  private final AccessKeys keys = new AccessKeys();
  private final int port = FreePorts.one();
  private Console console = Consoles.live(port, keys, NAMES);

  LivePageIT() throws IOException {}

  @AfterEach
  void close() {
    console.close();
    browser.close();
  }

  private static long dollars(String text) {
    return Long.parseLong(text.replaceAll("[$,]", ""));
  }

  private static String shown(Page page, String id) {
    return String.valueOf(page.evaluate("id => document.getElementById(id).textContent", id));
  }

  private Collector bank() {
    return new Collector(
        console.log().shape().processes(), ChannelOrder.FIFO, 100, console.log()::add);
  }

  /**
   * Opens the page, and waits for its stream. Use this before you stop the server: Jetty may leave
   * a connection open and unanswered if it arrives just then, unlike a process that ends.
   */
  private Page streamingPage() {
    Page page = browser.page();
    page.waitForResponse(
        answer -> answer.url().contains("/api/events"), () -> page.navigate(console.launchLink()));
    return page;
  }

  /**
   * Tries until the server has its port again, which Jetty may hold briefly after it has stopped.
   */
  private void restart(Page page, AccessKeys accepted) {
    page.waitForCondition(() -> {
      console.close();
      console = Consoles.live(port, accepted, NAMES);
      return console.port() == port;
    });
  }

  private static JsonObject state(Page page) {
    return JsonParser.parseString(Browser.answer(page, "/api/state")).getAsJsonObject();
  }

  /**
   * Checks that the page shows the server's balances and money in flight. Call this method only
   * after all transfers have stopped.
   */
  private static void assertShowsTheState(Page page) {
    JsonObject state = state(page);
    page.waitForCondition(
        () -> shown(page, "in-flight").equals(amount(state.get("inFlightTotal").getAsLong())));
    JsonObject balances = state.getAsJsonObject("balances");
    List<String> names = List.copyOf(balances.keySet());
    for (int i = 0; i < names.size(); i++) {
      String expected = amount(balances.get(names.get(i)).getAsLong());
      Locator cell =
          page.locator("state-table tbody").first().locator("tr").nth(i).locator("td").first();
      page.waitForCondition(() -> expected.equals(cell.textContent()));
    }
  }

  private static String amount(long dollars) {
    return "$%,d".formatted(dollars);
  }

  @Test
  void theTotalStaysExactWhileMoneyMoves() {
    Page page = browser.page();
    page.navigate(console.launchLink());
    try (Trade _ = new Trade(console.log(), 1_000, 200, DELAY)) {
      Browser.awaitText(page.locator("#total"), "\\$4,000");
      Set<String> balances = new HashSet<>();
      page.waitForCondition(() -> {
        @SuppressWarnings("unchecked")
        List<String> figures =
            (List<String>)
                page.evaluate(
                    "() => ['balances', 'in-flight', 'total']"
                        + ".map(id => document.getElementById(id).textContent)");
        assertThat(requireNonNull(figures).get(2)).isEqualTo("$4,000");
        assertThat(dollars(figures.get(0)) + dollars(figures.get(1))).isEqualTo(4_000);
        assertThat(state(page).get("total").getAsLong()).isEqualTo(4_000);
        balances.add(figures.get(0));
        return balances.size() > 20;
      });
    }
    assertShowsTheState(page);
  }

  @Test
  void aQuietBankStaysLiveUntilItsLogEnds() {
    Page page = browser.page();
    page.navigate(console.launchLink());
    Browser.awaitText(page.locator(".mode"), "LIVE");
    page.evaluate(
        """
        () => new Promise((done, fail) => {
          setTimeout(() => fail(new Error("the server gave too few signs of life")), 60_000);
          const key = localStorage.getItem("cutline.key");
          const stream = new EventSource("/api/events?key=" + key);
          let signs = 0;
          stream.addEventListener("alive", () => ++signs === 5 && done(stream.close()));
        })
        """);
    Browser.awaitText(page.locator(".mode"), "LIVE");
    console.log().breakOff();
    Browser.awaitText(page.locator(".mode"), "ENDED");
    page.reload();
    Browser.awaitText(page.locator("#offline"), "The bank's log has ended.*");
  }

  @Test
  void aSilentServerIsNotLive() {
    Page page = browser.page();
    page.navigate(console.launchLink());
    Browser.awaitText(page.locator(".mode"), "LIVE");
    assertOfflineWhileSilent(page, () -> {});
    String hide =
        """
        hidden => {
          Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
          document.dispatchEvent(new Event("visibilitychange"));
        }
        """;
    page.evaluate(hide, true);
    assertOfflineWhileSilent(page, () -> page.evaluate(hide, false));
  }

  private void assertOfflineWhileSilent(Page page, Runnable meanwhile) {
    // The server can't answer while its log is locked, but its connections stay open.
    console
        .log()
        .read(() -> {
          meanwhile.run();
          Browser.awaitText(page.locator(".mode"), "OFFLINE");
          return true;
        });
    Browser.awaitText(page.locator(".mode"), "LIVE");
  }

  /**
   * The event in which B receives $40 is missing from the log, so the total is uncertain. After B's
   * next event, the server knows that the $40 has arrived. The page must then show the server's
   * total.
   */
  @Test
  void anUncertainTotalIsCorrectedLater() {
    Page page = browser.page();
    page.navigate(console.launchLink());
    Browser.awaitText(page.locator("#total"), "\\$4,000");
    Collector bank = bank();
    bank.take(new LocalEvent("A", 1, new EventDetails.Send("B", "0.1", 40, null)));
    bank.take(new LocalEvent("B", 2, new EventDetails.Gap("it was away", 1_040L)));
    Browser.awaitText(page.locator(".total .verdict"), "not certain");
    assertThat(shown(page, "total")).isEqualTo("$4,040");
    bank.take(new LocalEvent("A", 3, new EventDetails.Send("B", "0.2", 5, null)));
    bank.take(new LocalEvent("B", 4, new EventDetails.Receive("A", "0.2", 5, null, List.of())));
    page.waitForCondition(() -> {
      bank.take(new LocalEvent("C", 5, new EventDetails.Connect("A")));
      return shown(page, "total").equals("$4,000");
    });
    assertThat(page.locator(".total .verdict").textContent()).isEmpty();
  }

  /** Holds back the server's response until the state in the response is out of date. */
  @Test
  void noEventIsLostOrAppliedTwiceWhenTheStateArrivesLate() {
    Page page = browser.page();
    page.navigate(console.launchLink());
    Browser.awaitText(page.locator("#total"), "\\$4,000");
    Collector bank = bank();
    Queue<Route> held = new ArrayDeque<>();
    page.route(STATE_OR_LOG, held::add);
    bank.take(new LocalEvent("C", 1, new EventDetails.Gap("the page asks for the state", 1_000L)));
    page.waitForCondition(() -> !held.isEmpty());
    Route state = held.remove();
    APIResponse answer = state.fetch();
    bank.take(new LocalEvent("A", 2, new EventDetails.Send("B", "0.1", 7, 993L)));
    page.waitForTimeout(EVENT_DELAY);
    state.fulfill(new Route.FulfillOptions().setResponse(answer));
    page.waitForCondition(() -> !held.isEmpty());
    bank.take(new LocalEvent("A", 3, new EventDetails.Send("B", "0.2", 9, 984L)));
    page.waitForTimeout(EVENT_DELAY);
    page.unroute(STATE_OR_LOG);
    held.forEach(Route::resume);
    Browser.awaitText(page.locator("#balances"), "\\$3,984");
    assertShowsTheState(page);
  }

  /** The restore ends between two requests for the state, so the last answer has later events. */
  @Test
  void noEventIsAppliedTwiceAfterARestore() {
    Page page = streamingPage();
    ScriptedBank bank = new ScriptedBank(console.log());
    Queue<Runnable> beforeAnswers = new ArrayDeque<>();
    beforeAnswers.add(() -> {});
    beforeAnswers.add(() ->
        NAMES.stream()
            .skip(1)
            .forEach(name -> bank.add(name, new EventDetails.Restore("A.1.1", 1_000L))));
    beforeAnswers.add(() -> bank.send("AB", 7));
    page.route(
        STATE_OR_LOG,
        route -> {
          Objects.requireNonNullElse(beforeAnswers.poll(), () -> {}).run();
          route.resume();
        });
    bank.add("A", new EventDetails.Restore("A.1.1", 1_000L));
    Browser.awaitText(page.locator("#in-flight"), "\\$7");
    page.keyboard().press(" ");
    bank.send("CD", 20);
    Browser.awaitText(page.locator("timeline-bar .place"), "event 5 of 6");
    page.keyboard().press("ArrowRight");
    Browser.awaitText(page.locator("#in-flight"), "\\$(?!7$).*");
    assertThat(shown(page, "total")).isEqualTo("$4,000");
  }

  @Test
  void steppingBackWhileAStateIsLoadingKeepsTheStreamOpen() {
    Page page = browser.page();
    page.navigate(console.launchLink());
    Browser.awaitText(page.locator("#total"), "\\$4,000");
    Collector bank = bank();
    bank.take(new LocalEvent("A", 1, new EventDetails.Send("B", "0.1", 7, 993L)));
    Browser.awaitText(page.locator("#in-flight"), "\\$7");
    Queue<Route> held = new ArrayDeque<>();
    page.route(STATE_OR_LOG, held::add);
    bank.take(new LocalEvent("C", 2, new EventDetails.Gap("the page asks for the state", 1_000L)));
    page.waitForCondition(() -> held.size() == 1);
    page.keyboard().press("ArrowLeft");
    page.unroute(STATE_OR_LOG);
    held.forEach(Route::resume);
    Browser.awaitText(page.locator("timeline-bar .place"), "event [01] of 2.*");
    bank.take(new LocalEvent("A", 3, new EventDetails.Send("B", "0.2", 9, 984L)));
    Browser.awaitText(page.locator("timeline-bar .place"), "event [01] of 3.*");
  }

  @Test
  void theTotalStaysExactWithThousandsOfTransfersPerSecond() {
    Page page = browser.page();
    page.navigate(console.launchLink());
    Browser.awaitText(page.locator("#total"), "\\$4,000");
    try (Trade _ = new Trade(console.log(), 1_000, 20_000, 5_000)) {
      page.waitForCondition(
          () -> state(page).getAsJsonObject("counts").get("sent").getAsLong() > 30_000);
      assertThat(shown(page, "total")).isEqualTo("$4,000");
    }
    assertShowsTheState(page);
  }

  /**
   * A restarted server accepts only new keys. When the user opens the server's new link in one tab,
   * all other tabs must resume, too.
   */
  @Test
  void aPageResumesOnceItHasANewKey() {
    Page page = streamingPage();
    Browser.awaitText(page.locator("#total"), "\\$4,000");
    List<String> refused = new ArrayList<>();
    page.onResponse(answer -> {
      if (answer.status() == 401 && answer.url().contains("/api/state")) {
        refused.add(answer.url());
      }
    });
    restart(page, new AccessKeys());
    Browser.awaitText(page.locator(".mode"), "OFFLINE");
    page.waitForCondition(
        () -> refused.size() > 1, new Page.WaitForConditionOptions().setTimeout(120_000));
    page.context().newPage().navigate(console.launchLink());
    Browser.awaitText(page.locator(".mode"), "LIVE");
    bank().take(new LocalEvent("A", 1, new EventDetails.Send("B", "0.1", 7, 993L)));
    Browser.awaitText(page.locator("#in-flight"), "\\$7");
    // The browser reports refused requests as errors, but this test expects them.
    browser.complaints().removeIf(complaint -> complaint.contains("status of 401"));
  }

  @Test
  void noEventIsLostOrAppliedTwiceWhenTheServerRestarts() {
    Page page = streamingPage();
    try (Trade _ = new Trade(console.log(), 1_000, 200, DELAY)) {
      Browser.awaitText(page.locator("#in-flight"), "\\$[1-9].*");
    }
    console.close();
    Browser.awaitText(page.locator(".mode"), "OFFLINE");
    Browser.awaitText(page.locator("#offline"), ".* no longer answers\\..* start it again.*");
    restart(page, keys);
    try (Trade _ = new Trade(console.log(), 1_000, 200, DELAY)) {
      Browser.awaitText(page.locator(".mode"), "LIVE");
      Browser.awaitText(page.locator("#in-flight"), "\\$[1-9].*");
    }
    Browser.awaitText(page.locator("#total"), "\\$4,000");
    assertShowsTheState(page);
    Browser.awaitText(
        page.locator("timeline-bar .place"), ".* of %,d".formatted(console.log().last()));
  }

  @Test
  void sevenPagesAtOnceAllStayLive() {
    BrowserContext context =
        browser.context(900, 600, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE);
    List<Page> pages = new ArrayList<>();
    try (Trade _ = new Trade(console.log(), 1_000, 100, DELAY)) {
      for (int i = 0; i < 7; i++) {
        Page page = browser.page(context);
        page.navigate(
            i == 0 ? console.launchLink() : "http://127.0.0.1:%d/".formatted(console.port()));
        pages.add(page);
      }
      for (Page page : pages) {
        Browser.awaitText(page.locator("#in-flight"), "\\$[1-9].*");
        String place = page.locator("timeline-bar .place").textContent();
        page.waitForCondition(
            () -> !Objects.equals(page.locator("timeline-bar .place").textContent(), place));
        assertThat(shown(page, "total")).isEqualTo("$4,000");
      }
    }
    pages.forEach(LivePageIT::assertShowsTheState);
  }

  @Test
  void aHiddenPageHasNoStream() {
    Page page = browser.page();
    List<Request> open = new ArrayList<>();
    page.onRequest(open::add);
    page.onRequestFailed(open::remove);
    page.onRequestFinished(open::remove);
    page.navigate(console.launchLink());
    try (Trade _ = new Trade(console.log(), 1_000, 100, DELAY)) {
      awaitStreams(page, open, 1);
      setVisible(page, false);
      awaitStreams(page, open, 0);
      setVisible(page, true);
      awaitStreams(page, open, 1);
      Browser.awaitText(page.locator("#in-flight"), "\\$[1-9].*");
    }
    assertShowsTheState(page);
  }

  private static void setVisible(Page page, boolean visible) {
    page.evaluate(
        """
        hidden => {
          Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
          document.dispatchEvent(new Event("visibilitychange"));
        }
        """,
        !visible);
  }

  private static void awaitStreams(Page page, List<Request> open, int count) {
    page.waitForCondition(() ->
        open.stream().filter(request -> request.url().contains("/api/events")).count() == count);
  }

  @Test
  void theSliderMovesIntoThePastAndEndReturnsToNow() {
    Page page = browser.page();
    page.navigate(console.launchLink());
    try (Trade _ = new Trade(console.log(), 1_000, 100, DELAY)) {
      Locator slider = page.locator("timeline-bar > input");
      page.waitForCondition(
          () -> Objects.equals(slider.evaluate("input => input.max > 200"), true));
      page.keyboard().press(" ");
      slider.fill("100");
      Browser.awaitText(page.locator("timeline-bar .place"), "event 100 of .*");
      Browser.awaitText(page.locator("#total"), "\\$4,000");
      page.locator("h1").click();
      page.keyboard().press("ArrowLeft");
      Browser.awaitText(page.locator("timeline-bar .place"), "event 99 of .*");
      page.keyboard().press("ArrowRight");
      Browser.awaitText(page.locator("timeline-bar .place"), "event 100 of .*");
      page.keyboard().press("End");
      page.waitForCondition(() -> page.locator("timeline-bar.following").count() == 1);
    }
    assertShowsTheState(page);
  }

  @Test
  void thePastCanBePlayedOnASlowNetwork() {
    Page page = browser.slowPage(1366, 768);
    page.navigate(console.launchLink());
    try (Trade _ = new Trade(console.log(), 1_000, 20, DELAY)) {
      page.waitForCondition(() -> place(page) > 50);
      for (int i = 0; i < 4; i++) {
        page.keyboard().press("ArrowLeft");
      }
      Browser.awaitText(page.locator(".mode"), "PAST");
      List<String> requests = new ArrayList<>();
      page.onRequest(request -> {
        if (request.url().contains("/api/state")) {
          requests.add(request.url());
        }
      });
      int start = place(page);
      page.keyboard().press(" ");
      page.waitForCondition(() -> place(page) > start + 100);
      // Each answer must let the page continue for a while.
      assertThat(requests).hasSizeLessThan(20);
    }
  }

  private static int place(Page page) {
    return Integer.parseInt(page.locator("timeline-bar > input").inputValue());
  }

  @Test
  void hostileNamesAreShownAsPlainText() {
    String hostile = "<img/src=x/onerror=document.title='hacked'>";
    console.close();
    console = Consoles.live(0, keys, List.of(hostile, "'\"&amp;", "</script><svg/onload=1>"));
    Page page = browser.page();
    page.navigate(console.launchLink());
    try (Trade _ = new Trade(console.log(), 1_000, 50, DELAY)) {
      Browser.awaitText(page.locator("event-list"), ".*<img/src=x/onerror.* sends .*");
      page.locator("g.node").first().click();
      for (String key : List.of("2", "3", "4", "5", "1", "t")) {
        page.keyboard().press(key);
        page.waitForTimeout(200);
      }
      assertThat(page.locator("img").count()).isZero();
      assertThat(page.title()).doesNotContain("hacked");
    }
    assertShowsTheState(page);
  }

  @Test
  void reducedMotionShowsTheSameMessagesStandingStill() {
    Page page = browser.page(browser.context(1280, 800, ColorScheme.DARK, ReducedMotion.REDUCE));
    Frames frames = new Frames(page, console.launchLink());
    ScriptedBank bank = new ScriptedBank(console.log());
    bank.send("AB", 2);
    bank.record("A", "A.1.1");
    bank.send("AB", 3);
    frames.drawUntil(0, seen -> seen.seq() == console.log().last());
    String picture = page.locator("bank-stage").innerHTML();
    frames.draw(500);
    assertThat(page.locator("bank-stage").innerHTML()).isEqualTo(picture);
    List<Double> fromTheLeft =
        Stream.of("$3", "marker", "$2")
            .map(text -> Browser.box(page.locator(".token:has-text('" + text + "')").first()).x)
            .toList();
    assertThat(fromTheLeft).isSorted().doesNotHaveDuplicates();
  }
}
