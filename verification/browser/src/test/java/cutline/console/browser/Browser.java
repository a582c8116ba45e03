package cutline.console.browser;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.TimeoutError;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import cutline.testing.Prerequisite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Gives a test its own browser contexts in a Chromium that all tests share. {@link #close} fails if
 * a page has reported an error.
 */
final class Browser implements AutoCloseable {

  // Playwright closes Chromium when the JVM exits, so tests don't have to.
  private static com.microsoft.playwright.@Nullable Browser chromium;

  private final List<BrowserContext> contexts = new ArrayList<>();
  private final List<String> complaints = new ArrayList<>();

  /** Skips the test if Chromium is not installed. */
  Browser() {
    executable();
  }

  private static Path executable() {
    return Prerequisite.program("chromium", "chromium");
  }

  /** Playwright isn't thread-safe, so only the thread that runs the tests may call this method. */
  private static com.microsoft.playwright.Browser chromium() {
    if (chromium == null) {
      chromium =
          Playwright.create(
                  new Playwright.CreateOptions()
                      .setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")))
              .chromium()
              .launch(
                  new BrowserType.LaunchOptions()
                      .setExecutablePath(executable())
                      .setArgs(
                          List.of(
                              "--no-sandbox",
                              "--disable-gpu",
                              "--disable-background-networking",
                              "--disable-component-update",
                              "--disable-sync")));
    }
    return chromium;
  }

  Page page() {
    return page(context(1280, 800, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE));
  }

  Page page(BrowserContext context) {
    Page page = context.newPage();
    page.setDefaultTimeout(120_000);
    page.onPageError(complaints::add);
    page.onConsoleMessage(message -> {
      // Network errors are expected, because some tests stop the server.
      if (message.type().equals("error") && !message.text().contains("net::ERR_")) {
        complaints.add(message.text());
      }
    });
    return page;
  }

  /** Returns a page with 200 ms of latency, because classrooms often have slow Wi-Fi. */
  Page slowPage(int width, int height) {
    Page page = page(context(width, height, ColorScheme.LIGHT, ReducedMotion.NO_PREFERENCE));
    JsonObject conditions = new JsonObject();
    conditions.addProperty("offline", false);
    conditions.addProperty("latency", 200);
    conditions.addProperty("downloadThroughput", -1);
    conditions.addProperty("uploadThroughput", -1);
    page.context().newCDPSession(page).send("Network.emulateNetworkConditions", conditions);
    return page;
  }

  /**
   * Fetches {@code path} from within the page, because only the page knows the key that the server
   * requires.
   */
  static String answer(Page page, String path) {
    return String.valueOf(
        page.evaluate(
            "async path => (await fetch(path, { headers: {"
                + " Authorization: 'Bearer ' + localStorage.getItem('cutline.key') } })).text()",
            path));
  }

  /** Pages in different contexts share neither the key nor the limit on open streams. */
  BrowserContext context(int width, int height, ColorScheme colors, ReducedMotion motion) {
    BrowserContext context =
        chromium()
            .newContext(
                new com.microsoft.playwright.Browser.NewContextOptions()
                    .setViewportSize(width, height)
                    .setColorScheme(colors)
                    .setReducedMotion(motion));
    contexts.add(context);
    return context;
  }

  /** Returns where an element is. It must be visible. */
  static BoundingBox box(Locator element) {
    return requireNonNull(element.boundingBox());
  }

  static void awaitText(Locator where, String pattern) {
    try {
      where
          .page()
          .waitForCondition(() -> where.count() > 0 && text(where).matches("(?s)" + pattern));
    } catch (TimeoutError e) {
      throw new AssertionError("instead of " + pattern + ": " + where.allInnerTexts(), e);
    }
  }

  private static String text(Locator where) {
    return String.valueOf(where.first().evaluate("e => e.innerText ?? e.textContent"));
  }

  /**
   * Returns the errors that pages have reported. A test that expects errors must remove them,
   * because otherwise {@link #close} fails.
   */
  List<String> complaints() {
    return complaints;
  }

  @Override
  public void close() {
    contexts.forEach(BrowserContext::close);
    assertThat(complaints).isEmpty();
  }
}
