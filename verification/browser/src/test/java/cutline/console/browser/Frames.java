package cutline.console.browser;

import com.microsoft.playwright.Page;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import tools.jackson.databind.json.JsonMapper;

/** Drives the clock of a page's frames, and lets {@code frames.js} check every frame. */
final class Frames {

  /**
   * What the frames have shown so far.
   *
   * @param faults the first example of each kind of fault
   * @param arrivals how many messages have arrived in slow motion
   * @param finished the amounts on the channels in each snapshot's finished picture
   * @param seq the event that the page shows
   * @param last the newest event that the page knows of
   */
  record Seen(
      List<String> faults,
      int arrivals,
      Map<String, List<Integer>> finished,
      long seq,
      long last) {}

  private final Page page;

  Frames(Page page, String link) {
    this.page = page;
    try (InputStream in = Objects.requireNonNull(Frames.class.getResourceAsStream("frames.js"))) {
      page.addInitScript(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    page.navigate(link);
    drawUntil(0, _ -> page.locator("g.node").count() > 0);
  }

  /** Draws frames for {@code millis} milliseconds on screen, or one frame if that is 0. */
  Seen draw(int millis) {
    return JsonMapper.shared()
        .readValue(String.valueOf(page.evaluate("drawFrames", millis)), Seen.class);
  }

  /** Lets {@code millis} milliseconds pass on screen again and again, until the condition holds. */
  Seen drawUntil(int millis, Predicate<Seen> condition) {
    page.waitForCondition(
        () -> condition.test(draw(millis)), new Page.WaitForConditionOptions().setTimeout(300_000));
    return draw(0);
  }
}
