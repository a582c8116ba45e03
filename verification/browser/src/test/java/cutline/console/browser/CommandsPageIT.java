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
  private final Queue<Command> pending = new ConcurrentLinkedQueue<>();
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
              public List<Command> pending() {
                return List.copyOf(pending);
              }

              @Override
              public boolean isPaused() {
                return commands.contains("pause");
              }

              @Override
              public boolean submit(Command command) {
                if (command.kind() == Command.Kind.RESTART) {
                  pending.add(command);
                }
                Object target = command.snapshot() == null ? command.process() : command.snapshot();
                return commands.add(command.kind().word() + (target == null ? "" : " " + target));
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

  private void restore(String snapshot) {
    List.of("A", "B", "C", "D")
        .forEach(branch -> bank.add(branch, new EventDetails.Restore(snapshot, 1_000L)));
  }

  @Test
  void aDoubleClickRestoresTheChosenSnapshotOnce() {
    for (String id : List.of("A.1.1", "A.1.2")) {
      bank.record("A", id);
      bank.deliverAll();
    }
    console.log().notice(new Notice("", null, true, Map.of("A", 1_000L)));
    press("3");
    page.locator("[role=option]").first().click();
    await(".titles h2", "Snapshot A.1.1");
    page.getByText("Restore this snapshot").click();
    awaitCommands("restore A.1.1");
    restore("A.1.1"); // The restore is faster than the second click.
    await("timeline-bar .place", "event %1$d of %1$d".formatted(console.log().last()));
    page.locator("[data-command=restore][aria-disabled=false]")
        .dispatchEvent("click", Map.of("detail", 2));
    assertThat(page.locator(".titles h2").textContent()).isEqualTo("Snapshot A.1.1");
    assertThat(page.locator("#naive").isVisible()).isFalse();
    press("n");
    awaitCommands("restore A.1.1", "naive");
  }

  @Test
  void aRestartShowsUntilItEndsAndIsNotRepeated() {
    bank.add("B", new EventDetails.Kill());
    await("bank-stage .note", "killed");
    press("r");
    awaitCommands("restart B");
    await("bank-stage .note", "restarting…");
    await(".waiting", "Restarting B…");
    press("r", "n");
    awaitCommands("restart B", "naive");
    pending.clear();
    await("bank-stage .note", "killed");
  }

  @Test
  void aPauseIsShownOnlyInThePresent() {
    bank.send("AB", 5);
    await("#in-flight", "\\$5");
    press("p");
    await(".waiting:visible", "Transfers are paused\\.");
    console
        .log()
        .notice(
            new Notice("", null, true, Map.of("A", 1_000L, "B", 1_000L, "C", 1_000L, "D", 1_000L)));
    await(".naive .verdict", "right: nothing was moving");
    press("ArrowLeft");
    page.waitForCondition(() -> !page.locator(".waiting").isVisible());
  }

  @Test
  void aSnapshotAfterARestoreEndsTheChoiceOfASnapshot() {
    bank.record("A", "A.1.1");
    bank.deliverAll();
    press("3");
    page.locator("[role=option]").click();
    press("1");
    await(".last h2", "Snapshot A.1.1");
    restore("A.1.1");
    bank.record("B", "B.1.1");
    await(".last h2", "Snapshot B.1.1");
  }
}
