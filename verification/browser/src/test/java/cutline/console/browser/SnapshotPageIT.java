package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import cutline.console.Console;
import cutline.console.log.Command;
import cutline.console.log.CommandHandler;
import cutline.console.log.WatchedLog;
import cutline.console.web.AccessKeys;
import cutline.core.ChannelOrder;
import cutline.trace.Collector;
import cutline.trace.EventDetails;
import cutline.trace.LocalEvent;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Watches a live bank whose markers take a microsecond. Like a controller's, its page can't kill.
 */
@Tag("long")
class SnapshotPageIT {

  private static final List<String> NAMES = List.of("A", "B", "C");

  /**
   * Notes the lanes from which markers disappear, and the branches that record. Steps that share a
   * frame are noted in the order of sending, or of the alphabet.
   */
  private static final String WATCH_MARKERS =
      """
      async () => {
        const { Layout } = await import(new URL("layout.js", location.href));
        const stage = document.querySelector("bank-stage");
        const isOn = (lane, { e, f }) => {
          const path = new Layout(["A", "B", "C"], stage.clientWidth, stage.clientHeight).path(...lane);
          return Array.from({ length: 201 }, (_, i) => Layout.at(path, i / 200))
            .some(({ x, y }) => Math.hypot(x - e, y - f) < 3);
        };
        const since = new Map();
        window.steps = [];
        requestAnimationFrame(function frame(now) {
          const lanes = [...stage.querySelectorAll(".token.diamond path")].map(token =>
            ["AB", "AC", "BA", "BC", "CA", "CB"].find(lane => isOn(lane, token.transform.baseVal[0].matrix)));
          for (const [lane, start] of since) {
            if (!lanes.includes(lane)) {
              since.delete(lane);
              steps.push(now - start >= 450 ? lane : lane + " too briefly");
            }
          }
          lanes.forEach(lane => since.set(lane, since.get(lane) ?? now));
          stage.querySelectorAll("[data-phase=recording]").forEach(({ dataset: { process } }) =>
            steps.includes(process) || steps.push(process));
          requestAnimationFrame(frame);
        });
      }
      """;

  /** Returns the arrows of Compare that don't start on the visible part of their sender's lane. */
  private static final String STRAY_ARROWS =
      """
      () => [...document.querySelectorAll("run-strip .message")].filter(arrow => {
        const lane = arrow.closest("run-strip").querySelectorAll(".beyond")["ABC".indexOf(arrow.textContent[0])];
        const [x, y, left, right] = [arrow.x1, arrow.y1, lane.x1, lane.x2].map(one => one.baseVal.value);
        return y !== lane.y1.baseVal.value || x < left || x > right;
      }).map(arrow => arrow.outerHTML)
      """;

  private final Browser browser = new Browser();
  private final Console console = Consoles.live(0, new AccessKeys(), NAMES);
  private final Collector bank =
      new Collector(console.log().shape().processes(), ChannelOrder.FIFO, 100, console.log()::add);
  private final Semaphore commands = new Semaphore(0);
  private final Page page = browser.page();
  private long now;
  private int messages;

  @BeforeEach
  void open() {
    console
        .log()
        .setCommandHandler(
            new CommandHandler() {
              @Override
              public Set<Command.Kind> accepted() {
                return Set.of(Command.Kind.SNAPSHOT);
              }

              @Override
              public boolean submit(Command command) {
                commands.release();
                return true;
              }
            });
    page.navigate(console.launchLink());
    page.locator("g.node").first().waitFor();
  }

  @AfterEach
  void close() {
    console.close();
    browser.close();
  }

  private void setHidden(boolean hidden) {
    page.evaluate(
        """
        value => {
          Object.defineProperty(document, "hidden", { value, configurable: true });
          document.dispatchEvent(new Event("visibilitychange"));
        }
        """,
        hidden);
  }

  private void add(String process, EventDetails details) {
    bank.take(new LocalEvent(process, ++now, details));
  }

  /** Adds events that change nothing. */
  private void idle(int events, long microsApart) {
    for (int i = 0; i < events; i++) {
      now += microsApart;
      add("A", new EventDetails.Send("B", "0." + ++messages, 0, null));
      add("B", new EventDetails.Receive("A", "0." + messages, 0, null, List.of()));
    }
  }

  private void record(String process, String id, long balance) {
    add(process, new EventDetails.RecordState(id, balance));
    NAMES.stream()
        .filter(to -> !to.equals(process))
        .forEach(to -> add(process, new EventDetails.MarkerSend(to, id, id)));
  }

  private void receiveMarker(String from, String to, String id) {
    add(to, new EventDetails.MarkerReceive(from, id, id));
  }

  /** Adds a snapshot that catches $5, which B or C has sent to A a second earlier. */
  private String snapshot(int number) {
    String id = "A.1." + number;
    String payer = NAMES.get(1 + number % 2);
    String message = "0." + ++messages;
    add(payer, new EventDetails.Send("A", message, 5, 995L));
    now += 1_000_000;
    record("A", id, 1_000);
    receiveMarker("A", "C", id);
    receiveMarker("A", "B", id);
    for (String branch : List.of("C", "B")) {
      record(branch, id, branch.equals(payer) ? 995 : 1_000);
      add(branch, new EventDetails.ChannelClosed("A", id));
    }
    add("A", new EventDetails.Receive(payer, message, 5, 1_005L, List.of(id)));
    for (String lane : List.of("BC", "BA", "CB", "CA")) {
      receiveMarker(lane.substring(0, 1), lane.substring(1), id);
      add(lane.substring(1), new EventDetails.ChannelClosed(lane.substring(0, 1), id));
    }
    NAMES.forEach(branch -> add(branch, new EventDetails.Complete(id)));
    add("A", new EventDetails.Send(payer, message, 5, 1_000L));
    add(payer, new EventDetails.Receive("A", message, 5, 1_000L, List.of()));
    return id;
  }

  @Test
  void slowMotionShowsEachMarkerOfTheNewSnapshotInOrder() {
    page.getByLabel("Speed").fill("-4");
    idle(20, 1_000_000); // Playing these would take five minutes.
    Browser.awaitText(page.locator("log-choice"), "SLOW MOTION\\s+[1-9]\\d s behind");
    page.evaluate(WATCH_MARKERS);
    page.keyboard().press("s");
    page.waitForCondition(commands::tryAcquire);
    idle(20, 1_000_000);
    snapshot(1);
    page.waitForCondition(() -> Objects.equals(page.evaluate("steps.length >= 9"), true));
    assertThat(page.evaluate("steps"))
        .isEqualTo(List.of("A", "AC", "AB", "C", "B", "BC", "BA", "CB", "CA"));
    Browser.awaitText(page.locator(".last"), ".*= \\$3,000 ✓ exact.*order A, C, B.*");
  }

  @Test
  void normalSpeedEndsSlowMotion() {
    page.getByLabel("Speed").fill("-4");
    idle(200, 1_000_000);
    Browser.awaitText(page.locator("log-choice"), "SLOW MOTION\\s+\\d{3} s behind");
    page.getByLabel("Speed").fill("0");
    Browser.awaitText(page.locator(".mode"), "LIVE");
  }

  @Test
  void theChannelOfTheFirstMarkerIsNotShownAsBeingRecorded() {
    record("A", "A.1.1", 1_000);
    receiveMarker("A", "C", "A.1.1");
    record("C", "A.1.1", 1_000);
    page.locator("[data-process=C][data-phase=recording]").waitFor();
    assertThat(page.locator(".bracket").count()).as("B to A, C to A, and B to C").isEqualTo(3);
  }

  @Test
  void theViewReturnsToNowIfTheLogHasDroppedItsPosition() {
    page.keyboard().press(" ");
    Browser.awaitText(page.locator(".mode"), "PAST");
    page.getByLabel("Speed").fill("-4");
    setHidden(true); // Otherwise, the page might notice the loss and start playing before Space.
    idle(WatchedLog.MAX_EVENTS * 3 / 5, 0);
    page.keyboard().press(" ");
    setHidden(false);
    Browser.awaitText(page.locator("#notices"), "The log no longer has that moment.*");
    Browser.awaitText(page.locator("timeline-bar .place"), "event (1[\\d,]{6}) of .*");
    Browser.awaitText(page.locator(".mode"), "SLOW MOTION");
    browser.complaints().removeIf(complaint -> complaint.contains("status of 409"));
  }

  @Test
  void everyArrowInCompareStartsOnItsSendersLane() {
    for (int number = 1; number <= 20; number++) {
      snapshot(number);
      now += 1_000_000;
    }
    // On an AZERTY keyboard, the key 4 types an apostrophe.
    page.locator("body").dispatchEvent("keydown", Map.of("key", "'", "code", "Digit4"));
    for (int number = 1; number <= 20; number++) {
      page.locator("[role=option]").nth(number - 1).click();
      Browser.awaitText(page.locator(".panels h2"), "Snapshot A.1." + number);
      Browser.awaitText(page.locator(".message.forward"), NAMES.get(1 + number % 2) + " → A: \\$5");
      assertThat(page.evaluate(STRAY_ARROWS)).isEqualTo(List.of());
    }
  }

  @Test
  void aCommandThatOnlyTheDemoHasIsExplained() {
    page.keyboard().press("k");
    Browser.awaitText(page.locator("#notices"), "This page didn't start the bank.*");
  }
}
