package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import cutline.cli.testing.Program;
import cutline.cli.testing.Tmux;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DemoPageIT {

  private static final String LINK = "Page: ";

  @TempDir private Path directory;

  private final Browser browser = new Browser();

  @AfterEach
  void close() {
    browser.close();
  }

  @Test
  void snapshotKillAndRestartWithKeysOnly() throws Exception {
    Map<String, String> all = Map.of("CUTLINE_RUNTIME_DIR", directory.resolve("run").toString());
    try (Tmux tmux =
        Tmux.start(
            120,
            24,
            directory,
            all,
            Program.command("demo", "--web", "0", "--every", "50ms", "--delay", "0s..1s"))) {
      tmux.awaitLine("^" + LINK + "http");
      tmux.awaitLine("^>$");
      String link =
          tmux.screen().stream()
              .filter(line -> line.startsWith(LINK))
              .map(line -> line.substring(LINK.length()))
              .findFirst()
              .orElseThrow();
      Page page = browser.page();
      page.navigate(link);
      Browser.awaitText(page.locator("#in-flight"), "\\$[1-9].*");

      page.keyboard().press("s");
      page.locator("g.node[data-phase=recording]").first().waitFor();
      Browser.awaitText(page.locator(".last"), ".*= \\$4,000, exact.*");

      page.keyboard().press("k");
      page.locator("dialog[open]").waitFor();
      page.keyboard().press("Tab");
      page.keyboard().press("Enter");
      page.locator("g.node[data-phase=down]").first().waitFor();
      assertThat(page.locator("g.node[data-phase=down]").count()).isOne();
      Browser.awaitText(page.locator("#notices"), ".* killed\\. .*");
      // The killed branch might not have logged its last events. In that case, the page can't be
      // certain of the total.
      Browser.awaitText(page.locator(".total .verdict"), "(not certain)?");

      page.keyboard().press("s");
      Browser.awaitText(page.locator(".last"), ".*waiting for [A-D].*");
      page.keyboard().press("r");
      page.waitForCondition(() -> page.locator("g.node[data-phase=down]").count() == 0);
      Browser.awaitText(page.locator(".last"), ".*= \\$4,000, exact.*");
      Browser.awaitText(page.locator("#total"), "\\$4,000");

      page.keyboard().press("3");
      page.locator(".strip .good").nth(1).waitFor();
      page.keyboard().press("n");
      Browser.awaitText(page.locator("#naive"), "\\$[\\d,]+");
      tmux.line("q");
      tmux.awaitLine("^Reproduce: .*");
    }
  }
}
