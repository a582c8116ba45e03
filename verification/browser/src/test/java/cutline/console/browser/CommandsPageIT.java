package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import cutline.console.Console;
import cutline.console.log.Command;
import cutline.console.log.CommandHandler;
import cutline.console.log.Notice;
import cutline.console.web.AccessKeys;
import cutline.trace.EventDetails;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the keys and buttons of a live bank's page do. */
@Tag("long")
class CommandsPageIT {

  private final Browser browser = new Browser();
  private final Console console = Consoles.live(0, new AccessKeys(), List.of("A", "B", "C", "D"));
  private final ScriptedBank bank = new ScriptedBank(console.log());
  private final Queue<String> commands = new ConcurrentLinkedQueue<>();
  private final Page page = browser.page();

  @BeforeEach
  void open() {
    console
        .log()
        .setCommandHandler(
            new CommandHandler() {
              @Override
              public Set<Command.Kind> accepted() {
                return Set.of(Command.Kind.values());
              }

              @Override
              public boolean submit(Command command) {
                String process = command.process();
                return commands.add(command.kind().word() + (process == null ? "" : " " + process));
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

  private void await(String where, String pattern) {
    Browser.awaitText(page.locator(where), pattern);
  }

  private void awaitCommands(String... expected) {
    page.waitForCondition(() -> commands.size() >= expected.length);
    assertThat(commands).containsExactly(expected);
  }

  private void press(String... keys) {
    List.of(keys).forEach(page.keyboard()::press);
  }

  @Test
  void keysChooseTheBranch() {
    page.locator("[data-process=B]").click();
    press("Escape", "k", "c", "Enter");
    awaitCommands("kill C");
    press("k", "z", "Enter", " ");
    await(".mode", "PAST");
    page.evaluate( // These keys arrive while the page is still returning to the present.
        """
        () => ["k", "d", "Enter"].forEach(key =>
          document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true })))
        """);
    awaitCommands("kill C", "kill D");
  }

  @Test
  void neitherSpaceNorAHeldKeyRepeatsASnapshot() {
    page.locator("button.first").click();
    awaitCommands("snapshot");
    press(" ");
    await(".mode", "PAST");
    for (int i = 0; i < 5; i++) {
      page.keyboard().down("s");
    }
    page.keyboard().up("s");
    awaitCommands("snapshot", "snapshot");
    press("Tab", " ");
    awaitCommands("snapshot", "snapshot", "pause");
  }

  @Test
  void endLeavesSlowMotionAndTheLinksMoment() {
    page.locator("body").dispatchEvent("keydown", Map.of("key", "-", "code", "Digit6")); // French
    await(".factor", "1/2×");
    press("-");
    page.locator("body").dispatchEvent("keydown", Map.of("key", "+", "code", "Digit1")); // Czech
    assertThat(page.locator(".factor").textContent()).isEqualTo("1/2×");
    press("l");
    assertThat(page.url()).contains("t=0");
    press("End");
    await(".mode", "LIVE");
    await(".factor", "1×");
    page.waitForCondition(() -> !page.url().contains("t="));
  }

  @Test
  void aWaitingSnapshotCanBeCanceledOnAPausedPhone() {
    page.setViewportSize(390, 664);
    press(" ");
    await(".mode", "PAST");
    bank.add("A", new EventDetails.Kill());
    bank.add("D", new EventDetails.Kill());
    bank.record("B", "B.1.1");
    await(".waiting", "Snapshot B.1.1 is waiting for A and D.*");
    bank.add("A", new EventDetails.Restart(null));
    await(".waiting", "Snapshot B.1.1 is waiting for D.*");
    console.log().notice(Notice.of("D was killed. ".repeat(10)));
    BoundingBox notice = Browser.box(page.locator("#notices p"));
    BoundingBox main = Browser.box(page.locator("main"));
    assertThat(notice.y).isGreaterThanOrEqualTo(main.y + main.height);
    page.getByText("Cancel").click();
    awaitCommands("cancel");
  }

  @Test
  void aRestoreEndsTheChoiceOfASnapshot() {
    bank.record("A", "A.1.1");
    bank.deliverAll();
    press("3");
    page.locator("[role=option]").click();
    press("1");
    await(".last h2", "Snapshot A.1.1");
    List.of("A", "B", "C", "D")
        .forEach(branch -> bank.add(branch, new EventDetails.Restore("A.1.1", 1_000L)));
    bank.record("B", "B.1.1");
    await(".last h2", "Snapshot B.1.1");
  }
}
