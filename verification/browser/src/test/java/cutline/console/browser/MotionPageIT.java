package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import cutline.cli.testing.Tmux;
import cutline.console.Console;
import cutline.console.web.AccessKeys;
import cutline.trace.EventDetails;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks every frame of the Bank screen. A speed is a power of two, so -4 is 1/16×. */
@Tag("long")
class MotionPageIT {

  private final Browser browser = new Browser();
  private final Console console = Consoles.live(0, new AccessKeys(), List.of("A", "B", "C", "D"));
  private final ScriptedBank bank = new ScriptedBank(console.log());
  private final Page page = browser.page();

  @AfterEach
  void close() {
    console.close();
    browser.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {-4, -2, 0})
  void messagesKeepTheirOrderAndThePictureAddsUp(int speed) {
    Frames frames = new Frames(page, console.launchLink());
    page.getByLabel("Speed").fill(String.valueOf(speed));
    bank.send("DA", 27);
    bank.send("CB", 40);
    bank.send("AC", 61);
    pass(frames, 300);
    bank.send("DA", 5);
    bank.record("A", "A.1.1");
    bank.send("AB", 99);
    bank.deliver("CB AB AD BC");
    pass(frames, 400);
    // D's marker is faster than the money ahead of it, because its receipt isn't in the log yet.
    bank.deliver("DA DA AB");
    catchUp(frames);
    bank.pass(200);
    bank.deliverAll();
    assertFinished(frames, "A.1.1", 32, 61);

    // Money and markers queue for a killed branch, while a second snapshot starts.
    bank.send("AC", 11);
    bank.send("CD", 12);
    bank.add("C", new EventDetails.Kill());
    bank.record("B", "B.1.1");
    bank.deliver("BA BD");
    pass(frames, 300);
    bank.send("AC", 13);
    bank.send("BD", 14);
    bank.record("D", "D.1.1");
    bank.deliver("CD BD");
    pass(frames, 1_500);
    catchUp(frames);
    frames.draw(4_000);
    bank.add("C", new EventDetails.Restart(null));
    bank.deliver("DC DC");
    bank.deliverAll();
    assertFinished(frames, "D.1.1", 12, 14, 24);

    // The older snapshot has caught other amounts.
    page.keyboard().press("3");
    page.locator("[role=option]").nth(1).dispatchEvent("click");
    page.keyboard().press("1");
    page.locator("bank-screen").waitFor();
    assertFinished(frames, "B.1.1", 11, 12);
    assertThat(frames.draw(0).arrivals()).isEqualTo(speed < 0 ? 45 : 0);
  }

  /** Lets time pass in the bank and on screen, once the page has all events. */
  private void pass(Frames frames, int millis) {
    frames.drawUntil(0, seen -> seen.last() == console.log().last());
    frames.draw(millis);
    bank.pass(millis);
  }

  private void catchUp(Frames frames) {
    frames.drawUntil(500, seen -> seen.seq() == console.log().last());
  }

  private void assertFinished(Frames frames, String id, Integer... caught) {
    catchUp(frames);
    frames.drawUntil(100, seen -> seen.finished().containsKey(id));
    Frames.Seen seen = frames.draw(2_000);
    assertThat(seen.faults()).isEmpty();
    assertThat(seen.finished().get(id)).containsExactlyInAnyOrder(caught);
  }

  @Tag("endurance")
  @ParameterizedTest
  @ValueSource(ints = {-4, -2, 0})
  void aRealBankShowsTenChannelsWithCaughtMoney(int speed, @TempDir Path directory)
      throws Exception {
    try (Tmux demo = Consoles.demo(directory)) {
      Frames frames = new Frames(page, Consoles.link(demo));
      page.getByLabel("Speed").fill(String.valueOf(speed));
      Frames.Seen seen = frames.drawUntil(100, now -> now.seq() > 30);
      while (seen.finished().values().stream().mapToInt(List::size).sum() < 10) {
        int before = seen.finished().size();
        assertThat(before).as("snapshots").isLessThan(100);
        page.keyboard().press("s");
        seen = frames.drawUntil(100, now -> now.finished().size() > before);
        assertThat(seen.faults()).isEmpty();
      }
      System.out.println("At the speed " + Math.pow(2, speed) + ": " + seen);
      demo.line("q");
      demo.awaitLine("^Reproduce: .*");
    }
  }
}
