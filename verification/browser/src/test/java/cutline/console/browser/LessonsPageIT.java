package cutline.console.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import cutline.console.Console;
import cutline.console.lesson.Lesson;
import cutline.console.lesson.Lessons;
import cutline.console.log.LogInfo;
import cutline.console.log.LogState;
import cutline.console.log.WatchedLog;
import cutline.console.web.StaticSiteExport;
import cutline.simulation.scenario.Caption;
import cutline.trace.EventDetails;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
class LessonsPageIT {

  private static final List<Lesson> LESSONS = new Lessons().all();

  /**
   * Reads everything at one moment, because the page may change between two calls. It opens a
   * lesson before the lesson's diagram has arrived, and veils that diagram only in the next frame.
   */
  private static final String SHOWN =
      """
      () => {
        const box = selector => document.querySelector(selector).getBoundingClientRect();
        const texts = selector => [...document.querySelectorAll(selector)].map(one => one.textContent);
        const position = document.querySelector("timeline-bar > input").value;
        const legend = [...document.querySelectorAll(".pictures :is(space-time, run-strip) .legend li")]
          .filter(one => one.checkVisibility()).map(one => one.textContent);
        return {
          position,
          amounts: [...texts("learn-screen .node .amount"), ...texts("#in-flight")],
          events: texts("space-time .event:not(.ahead) title").map(text => parseInt(text)),
          laterEvents: texts("space-time .event.ahead title").map(text => parseInt(text)),
          givenAwayAtStart: position === "0" ? legend.filter(one => one !== "balance asked for") : [],
          areButtonsVisible:
            box(".lesson .stage").top >= 0 && box("button.next").bottom <= innerHeight,
        };
      }
      """;

  /** Whether an element is above the buttons, and not covered by the bank's picture. */
  private static final String IS_VISIBLE =
      """
      selector => {
        const one = document.querySelector(selector);
        const { left, top, bottom } = one.getBoundingClientRect();
        return one.contains(document.elementFromPoint(left + 5, top + 5))
          && bottom <= document.querySelector(".lesson .steps").getBoundingClientRect().top + 1;
      }
      """;

  @TempDir private Path directory;

  private final Browser browser = new Browser();
  private final Console console = Consoles.replay();

  @AfterEach
  void close() {
    console.close();
    browser.close();
  }

  private Page open(String place) {
    Page page = browser.slowPage(1366, 768);
    page.navigate(console.launchLink() + place + "#learn");
    return page;
  }

  private static String log(Page page) {
    return String.valueOf(page.locator("log-choice").getAttribute("data-log"));
  }

  private static String next(Page page) {
    return requireNonNull(page.locator("button.next").textContent());
  }

  @Test
  void theLessonsOnACrashARestoreAndABugCanBePlayedToTheirEnds() {
    List<Lesson> lessons =
        LESSONS.stream().dropWhile(lesson -> !lesson.id().equals("crash")).limit(3).toList();
    play(open("&lesson=" + lessons.getFirst().id()), lessons);
  }

  @Tag("endurance")
  @ParameterizedTest
  @CsvSource({"1366, 768", "390, 844"})
  void everyLessonCanBePlayedToItsEnd(int width, int height) {
    Page page = browser.slowPage(width, height);
    page.navigate(console.launchLink() + "&lesson=" + LESSONS.getFirst().id() + "#learn");
    play(page, LESSONS);
    page.locator(".card").first().waitFor();
  }

  @Test
  void theFirstLessonsOfAnExportedSiteCanBePlayedOnAPhone() throws IOException {
    playSite(phone(), LESSONS.subList(0, 2));
  }

  @Tag("endurance")
  @Test
  void everyLessonOfAnExportedSiteCanBePlayedOnAPhone() throws IOException {
    playSite(phone(), LESSONS);
  }

  private Page phone() {
    return browser.page(browser.context(390, 664, ColorScheme.LIGHT, ReducedMotion.REDUCE));
  }

  @Tag("endurance")
  @ParameterizedTest
  @CsvSource({"1366, 768", "390, 844"})
  void everyLessonOfAnExportedSiteCanBePlayedToItsEnd(int width, int height) throws IOException {
    playSite(browser.slowPage(width, height), LESSONS);
  }

  private void playSite(Page page, List<Lesson> lessons) throws IOException {
    StaticSiteExport.write(directory, "A recorded bank", Consoles.log());
    HttpServer server =
        SimpleFileServer.createFileServer(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            directory.toRealPath(),
            SimpleFileServer.OutputLevel.NONE);
    server.start();
    try {
      String site = "http://127.0.0.1:%d/".formatted(server.getAddress().getPort());
      page.navigate(site + "?straight=1#space-time");
      page.locator("space-time.straight").waitFor();
      page.navigate(site + "?lesson=marker&t=999#learn");
      Browser.awaitText(page.locator("button.next"), "Next lesson");
      Browser.awaitText(page.locator(".what-if"), ".*Click it.*");
      page.getByText("Other delays").click();
      page.getByText("Original run").waitFor();
      assertThat(page.locator(".what-if").textContent()).doesNotContain("Click it");
      page.navigate(site);
      page.locator(".card").first().click();
      play(page, lessons);
      if (lessons.equals(LESSONS)) {
        page.locator(".card").first().waitFor();
      }
    } finally {
      server.stop(0);
    }
  }

  private static void play(Page page, List<Lesson> lessons) {
    // A phone hides the slider during a lesson.
    page.locator(".speed input")
        .evaluate("e => { e.value = 4; e.dispatchEvent(new Event('input')); }");
    for (Lesson lesson : lessons) {
      Browser.awaitText(page.locator(".lesson h2"), Pattern.quote(lesson.title()));
      play(page, lesson);
      page.locator("button.next").click();
    }
  }

  /** Plays a lesson to its end, and compares each step with the lesson's log. */
  private static void play(Page page, Lesson lesson) {
    WatchedLog log =
        WatchedLog.ended(
            new LogInfo("x", LogInfo.Mode.SIMULATION, lesson.title(), null, null),
            lesson.run().shape(),
            lesson.run().log());
    List<Long> captions =
        lesson.run().captions().stream()
            .filter(caption -> !(caption.caption() instanceof Caption.Read))
            .map(caption -> caption.after())
            .toList();
    // The page shows the last caption at the end, and captions for the same event together.
    List<Long> steps =
        Stream.concat(captions.stream().limit(captions.size() - 1), Stream.of(log.last()))
            .distinct()
            .toList();
    for (int step = 0; step < steps.size(); step++) {
      String place = "step %d of %d".formatted(step + 1, steps.size());
      String where = lesson.id() + ", " + place;
      Browser.awaitText(page.locator(".lesson .place"), place);
      page.locator(".caption:not(.past) p").first().waitFor();
      assertShows(page, log, steps.get(step), where);
      if (next(page).equals("Show the answer")) {
        assertThat(page.evaluate(IS_VISIBLE, ".question")).as(where).isEqualTo(true);
        page.keyboard().press("1");
        page.keyboard().press("1"); // A late answer must not leave the lesson.
        assertThat(page.evaluate(IS_VISIBLE, ".because")).as(where).isEqualTo(true);
      }
      if (step < steps.size() - 1) {
        page.keyboard().press("PageDown");
      }
    }
    assertThat(next(page)).isEqualTo("Next lesson");
    assertThat(page.locator(".violation").count() > 0)
        .as(lesson.id())
        .isEqualTo(lesson.scenario().bug() != null);
  }

  private static void assertShows(Page page, WatchedLog log, long seq, String where) {
    LogState state = requireNonNull(log.at(seq));
    List<String> amounts = new ArrayList<>();
    state.balances().values().forEach(balance -> amounts.add("$%,d".formatted(balance)));
    amounts.add("$%,d".formatted(state.inFlightTotal()));
    Map<String, Object> expected = new HashMap<>();
    expected.put("position", "" + seq);
    expected.put("amounts", amounts);
    expected.put("events", drawnEvents(log, 1, seq));
    expected.put("laterEvents", drawnEvents(log, seq + 1, log.last()));
    expected.put("givenAwayAtStart", List.of());
    expected.put("areButtonsVisible", true);
    try {
      page.waitForCondition(() -> expected.equals(page.evaluate(SHOWN)));
    } catch (TimeoutError e) {
      assertThat(page.evaluate(SHOWN)).as(where).isEqualTo(expected);
    }
  }

  private static List<Integer> drawnEvents(WatchedLog log, long first, long last) {
    return log.between(first, last).stream()
        .filter(event ->
            !(event.details() instanceof EventDetails.ChannelClosed
                || event.details() instanceof EventDetails.Complete
                || event.details() instanceof EventDetails.Connect
                || event.details() instanceof EventDetails.Disconnect))
        .map(event -> Math.toIntExact(event.seq()))
        .toList();
  }

  @Test
  void everyRunOfEveryLessonSaysWhatItsLogShows() throws IOException {
    Page page = browser.page();
    page.navigate(console.launchLink() + "#learn");
    page.locator(".card").first().waitFor();
    page.navigate(
        page.url().replace("#learn", "api.js")); // This has the key, but no page of its own.
    try (InputStream script = requireNonNull(getClass().getResourceAsStream("lessons.js"))) {
      Map<?, ?> seen =
          (Map<?, ?>) requireNonNull(page.evaluate(new String(script.readAllBytes(), UTF_8)));
      assertThat(seen.get("faults")).isEqualTo(List.of());
      assertThat(seen.values()).as("%s", seen).noneMatch(Integer.valueOf(0)::equals);
    }
    browser.complaints().removeIf(complaint -> complaint.contains("status of 404")); // Its icon
  }

  @Test
  void aMessageCanBeLostAndTheDelaysChanged() {
    Page page = open("&lesson=marker&t=99"); // The lesson has fewer events.
    page.getByText("Other delays").click();
    Browser.awaitText(page.locator(".caption"), "What if each message took a different time\\?");
    page.waitForCondition(() -> page.url().contains("seed=1") && !page.url().contains("t=0"));
    page.reload();
    Browser.awaitText(page.locator(".caption"), "(What if|Snapshot 0 finds) .*");
    page.keyboard().press("End");
    Browser.awaitText(page.locator(".caption"), "Snapshot 0 finds .* \\$20, which is exact.*");
    String changed = log(page);
    page.getByText("Original run").click();
    page.waitForCondition(() -> !log(page).equals(changed));
    page.locator("space-time .hit").first().dispatchEvent("click");
    page.locator("dialog[open] .choices button").first().click();
    Browser.awaitText(page.locator(".caption"), "What if the \\$2 from A to B had been lost\\?");
    page.keyboard().press("End");
    page.waitForCondition(() -> page.url().contains("drop=m1"));
    page.reload();
    page.locator("space-time .cut.chosen").waitFor();
    page.keyboard().press("End");
    Browser.awaitText(page.locator(".caption"), "Snapshot 0 is aborted.* has lost \\$2.*");
    assertThat(page.locator("space-time .message.forward").count()).isZero();
  }

  @Test
  void aCutThatLacksABranchSaysSoAndCanNotBeStraightened() {
    Page page = open("&lesson=never-happened&drop=m1&t=99");
    Browser.awaitText(page.locator(".cut-name.chosen"), "cut of snapshot 0, without .*");
    page.getByText("Original run").waitFor();
    assertThat(page.getByText("Straighten the cut").count()).isZero();
  }

  @Test
  void aNaiveSumIsComparedWithWhatADropHasLeft() {
    Page page = open("&lesson=naive-invents&drop=m1&t=99");
    Browser.awaitText(page.locator(".figure.total"), ".*\\$16\\s*✗ \\$4 missing");
    Browser.awaitText(page.locator(".figure.naive"), ".*\\$20\\s*✗ \\$4 too much");
    Browser.awaitText(page.locator("run-strip .tag.dropped"), "\\$4 lost");
    assertThat(page.locator("run-strip .tag.dropped").isVisible()).isTrue();
  }

  @Test
  void answersSurviveAVisitToAnotherScreen() {
    Page page = browser.page(browser.context(1280, 800, ColorScheme.LIGHT, ReducedMotion.REDUCE));
    page.navigate(console.launchLink() + "&lesson=marker#learn");
    page.locator(".caption p").first().waitFor();
    while (page.locator(".because").count() == 0) {
      page.locator("button.next").click();
    }
    page.locator("nav").getByText("Space-time").click();
    page.locator("space-time-screen").waitFor();
    page.locator("nav").getByText("Learn").click();
    page.locator(".because").waitFor();
  }

  @Test
  void aStraightCutSurvivesALinkButNotAStepBack() {
    Page page = open("&lesson=marker&t=99");
    page.getByText("Straighten the cut").click();
    page.waitForCondition(() -> page.url().contains("straight=1"));
    page.reload();
    page.locator("space-time.straight").waitFor();
    page.keyboard().press("PageUp");
    page.locator("space-time:not(.straight)").waitFor();
    assertThat(page.evaluate("localStorage.getItem('cutline-lessons-done')"))
        .as("its questions weren't answered")
        .isNull();
  }

  @Test
  void aCopiedLinkOpensTheSameMomentOfALesson() {
    Page page = open("&lesson=marker-rules");
    Browser.awaitText(page.locator(".place").first(), "step 1 of 8");
    page.keyboard().press("PageDown");
    Browser.awaitText(page.locator(".place").first(), "step 2 of 8");
    page.keyboard().press("l");
    page.waitForCondition(() -> page.url().contains("lesson=marker-rules&t=1"));
    Page other = browser.page(page.context());
    other.navigate(page.url());
    Browser.awaitText(other.locator(".place").first(), "step 2 of 8");
  }

  /** One page, so that a teacher can hand it out. */
  @Test
  void aLessonPrintsAsOnePage() {
    Page page = open("&lesson=marker-rules");
    page.locator("space-time .cut.chosen").waitFor(new Locator.WaitForOptions().setTimeout(9_000));
    String pdf =
        new String(
            page.pdf(new Page.PdfOptions().setFormat("A4")),
            java.nio.charset.StandardCharsets.ISO_8859_1);
    assertThat(Pattern.compile("/Type\\s*/Page\\b").matcher(pdf).results().count()).isOne();
  }
}
