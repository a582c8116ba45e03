package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import cutline.console.Console;
import cutline.console.log.WatchedLog;
import cutline.console.web.AccessKeys;
import cutline.trace.EventLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Makes the pictures of the page in docs/images. CONTRIBUTING.md says how to run it. */
class Screenshots {

  private static final Path DIRECTORY = Path.of("../../docs/images");

  private static final int DURING_SNAPSHOT = 94;

  private static final int AFTER_SNAPSHOT = 350;

  /** How long animations take to finish, in milliseconds. */
  private static final long ANIMATION_TIME = 1_200;

  /** How long the README's animation shows each frame, and its last, in milliseconds. */
  private static final int FRAME_TIME = 70;

  private static final int LAST_FRAME_TIME = 3_000;

  private final Browser browser = new Browser();

  @AfterEach
  void close() {
    browser.close();
  }

  @Test
  void take() throws IOException {
    Files.createDirectories(DIRECTORY);
    Console console = Consoles.replay();
    bank(console, 1280, 800, ColorScheme.DARK).close();
    bank(console, 390, 844, ColorScheme.LIGHT).close();
    Page page = bank(console, 1280, 800, ColorScheme.LIGHT);
    page.locator("timeline-bar > input").fill(String.valueOf(AFTER_SNAPSHOT));
    page.locator("h1").click();
    page.keyboard().press("2");
    shoot(page, ".cut.chosen", "space-time-light-1280");
    page.keyboard().press("x");
    shoot(page, ".cut.chosen", "straight-light-1280");
    page.keyboard().press("3");
    page.locator(".strip .good").first().click();
    shoot(page, "snapshot-gantt .part", "snapshots-light-1280");
    page.keyboard().press("4");
    shoot(page, "run-strip .read", "compare-light-1280");
    page.keyboard().press("5");
    page.locator(".card").filter(new Locator.FilterOptions().setHasText("two rules")).click();
    page.locator(".lesson:not([hidden])").waitFor();
    while (page.locator(".answers").count() == 0) {
      page.locator("button.next").click();
      page.waitForTimeout(ANIMATION_TIME);
    }
    shoot(page, ".answers", "lesson-light-1280");
    console.close();
  }

  @Test
  void animate() throws IOException {
    try (Console console = Consoles.replay(oneSnapshot());
        Gif gif = new Gif(DIRECTORY.resolve("snapshot.gif"))) {
      Page page = browser.page();
      page.setViewportSize(1_020, 680);
      Frames frames = new Frames(page, console.guestLink() + "&t=2");
      frames.draw(LAST_FRAME_TIME); // The list of events takes a moment.
      page.keyboard().type("-- ");
      Locator screen = page.locator("main");
      for (int time = 0; frames.draw(FRAME_TIME).finished().isEmpty(); time += FRAME_TIME) {
        assertThat(time + LAST_FRAME_TIME).as("the animation's length").isLessThan(15_000);
        gif.add(page.screenshot(clip(screen)), FRAME_TIME);
      }
      frames.draw(LAST_FRAME_TIME);
      gif.add(page.screenshot(clip(screen)), LAST_FRAME_TIME);
    }
  }

  private static Page.ScreenshotOptions clip(Locator element) {
    BoundingBox box = Browser.box(element);
    return new Page.ScreenshotOptions().setClip(box.x, box.y, box.width, box.height);
  }

  /** Returns a log in which $70 is caught, and $40 follows a marker. */
  private static EventLog oneSnapshot() {
    try (Console console = Consoles.live(0, new AccessKeys(), List.of("A", "B", "C"))) {
      WatchedLog log = console.log();
      ScriptedBank bank = new ScriptedBank(log);
      bank.send("BA", 70);
      bank.pass(150);
      bank.record("A", "A.1.1");
      bank.pass(100);
      bank.send("AC", 40);
      bank.deliver("AB AC");
      bank.pass(400);
      bank.deliver("BC CB CA");
      bank.pass(300);
      bank.deliver("AC BA BA");
      return new EventLog(log.shape().header(), log.between(1, log.last()));
    }
  }

  private Page bank(Console console, int width, int height, ColorScheme colors) throws IOException {
    Page page = browser.page(browser.context(width, height, colors, ReducedMotion.NO_PREFERENCE));
    page.navigate(console.guestLink() + "&t=" + DURING_SNAPSHOT);
    shoot(page, "g.node", "bank-%s-%d".formatted(colors.name().toLowerCase(Locale.ROOT), width));
    return page;
  }

  private static void shoot(Page page, String seen, String name) throws IOException {
    page.locator(seen).first().waitFor();
    page.waitForTimeout(ANIMATION_TIME);
    Files.write(DIRECTORY.resolve(name + ".png"), page.screenshot());
  }
}
