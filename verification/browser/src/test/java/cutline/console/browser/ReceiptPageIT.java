package cutline.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.BoundingBox;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.console.Console;
import cutline.console.log.Notice;
import cutline.console.log.SnapshotRequest;
import cutline.console.web.AccessKeys;
import cutline.core.Channel;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.trace.EventDetails;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the Bank screen says about a snapshot: in the picture, the receipt and the sentence. */
@Tag("long")
class ReceiptPageIT {

  private static final String EXACT = "\\$1,973 \\+ \\$27 caught = \\$2,000 ✓ exact";

  private final Browser browser = new Browser();
  private final Console console = Consoles.live(0, new AccessKeys(), List.of("A", "B"));
  private final ScriptedBank bank = new ScriptedBank(console.log());
  private final Page page = browser.page();

  @BeforeEach
  void open() {
    page.navigate(console.launchLink());
    page.locator("g.node").first().waitFor();
    bank.send("BA", 27);
    bank.record("A", "A.1.1");
  }

  @AfterEach
  void close() {
    console.close();
    browser.close();
  }

  private void await(String where, String pattern) {
    Browser.awaitText(page.locator(where), pattern);
  }

  private void awaitMarks(String... texts) {
    page.waitForCondition(() -> page.locator(".mark").allTextContents().equals(List.of(texts)));
  }

  private void awaitAllEvents() {
    await("timeline-bar .place", ".* of " + console.log().last());
  }

  private void seek(long seq) {
    awaitAllEvents();
    page.getByLabel("Position in the log").fill(String.valueOf(seq));
    await("timeline-bar .place", "event %d of .*".formatted(seq));
  }

  /** Reloads the page after more events than it fetches. */
  private void reloadMuchLater(String channel) {
    for (int i = 0; i < 200; i++) {
      bank.send(channel, 1);
      bank.deliver(channel);
    }
    page.reload();
  }

  private void pause() {
    awaitAllEvents();
    page.keyboard().press(" ");
    await(".mode", "PAST");
  }

  @Test
  void theSnapshotStaysUntilEscOrARestore() {
    String[] all = {"snapshot A.1.1", "recorded $1,000", "recorded $973", "B→A caught $27"};
    bank.deliverAll();
    reloadMuchLater("AB");
    awaitMarks(all);
    await(".sum", EXACT);
    page.keyboard().press("Escape");
    awaitMarks();
    assertThat(page.locator(".receipt").count()).isZero();
    page.reload();
    awaitMarks(all);
    bank.add("A", new EventDetails.Restore("A.1.1", 1_027L));
    bank.add("B", new EventDetails.Restore("A.1.1", 973L));
    awaitMarks();
    page.reload();
    await("#balances", "\\$2,000");
    awaitMarks();
    pause();
    seek(3);
    awaitMarks("snapshot A.1.1", "recorded $1,000");
    await(".sum", "\\$1,000 \\+ \\$0 caught = \\$1,000 so far");
  }

  @Test
  void eachStepIsExplainedWhileStepping() {
    bank.send("AB", 99);
    bank.deliver("AB AB BA BA");
    await(".sum", EXACT);
    assertThat(page.locator(".why").textContent()).as("at normal speed").isEmpty();
    pause();
    seek(2);
    await(".why", "A started the snapshot: it recorded its balance, \\$1,000.");
    seek(6);
    await(".why", "B got its first marker, from A, so it recorded its balance, \\$973.");
    seek(10);
    await(".why", "\\$99 reached B, but isn't caught: A sent it after recording, .*");
    page.locator("h1").click();
    page.keyboard().press("ArrowRight");
    await(
        ".why",
        "\\$27 reached A after A had recorded, but before B's marker, so it was caught in flight.");
    seek(13);
    await(".why", "B's marker reached A, so A stopped recording that channel, with \\$27 caught.");
  }

  @Test
  void moneyThatItsMarkerHasOvertakenIsExplainedWithoutTheMarker() {
    bank.deliver("AB");
    bank.add("A", new EventDetails.MarkerReceive("B", "0.3", "A.1.1"));
    bank.deliver("BA");
    await(".sum", ".*\\$2,000 so far");
    pause();
    await(".why", "\\$27 reached A after A had recorded, but had left B before B recorded, .*");
  }

  @Test
  void anAbortedSnapshotHasNoTotal() {
    bank.add("A", new EventDetails.Abort("A.1.1", "it took too long"));
    bank.deliver("AB BA");
    await("#in-flight", "\\$0");
    await(".sum", "No total: aborted");
    pause();
    await(".why", "A aborted the snapshot, so it has no total.");
  }

  @Test
  void aCanceledSnapshotIsCalledThatOnce() {
    bank.add("A", new EventDetails.Abort("A.1.1", "canceled (no report from B)"));
    await(".last", ".*No total: canceled\\s+no report from B");
    pause();
    await(".why", "The snapshot was canceled, so it has no total.");
    page.keyboard().press("2");
    await("p.verdict", "– canceled · no report from B");
  }

  @Test
  void aLinkToTheLiveCutKeepsItsSnapshot() {
    bank.deliverAll();
    await(".sum", EXACT);
    page.keyboard().press("2");
    page.locator(".cut.chosen").waitFor();
    page.keyboard().type("xl");
    page.waitForCondition(() -> page.url().contains("snapshot=A.1.1&straight=1"));
    String link = page.url();
    page.navigate("about:blank");
    bank.record("B", "B.1.1");
    bank.deliverAll();
    page.navigate(link);
    await("space-time.straight .cut-name.chosen", "cut of snapshot A.1.1");
  }

  @Test
  void aLateRecordDoesNotStartAForgottenSnapshotAgain() {
    bank.add("A", new EventDetails.Abort("A.1.1", "it took too long"));
    bank.record("A", "A.1.2");
    bank.deliver("BA");
    reloadMuchLater("BA");
    await(".sum", ".* so far");
    bank.deliver("AB");
    awaitAllEvents();
    assertThat(page.locator(".last h2").textContent()).isEqualTo("Snapshot A.1.2");
  }

  @Test
  void theDecisionEndsASnapshotWhoseLastEventsAreMissing() {
    page.locator(".bracket").waitFor();
    bank.add("A", new EventDetails.Kill());
    console
        .log()
        .decided(
            new BankSnapshot(
                new SnapshotResult<>(
                    SnapshotId.parse("A.1.1"),
                    "A",
                    SnapshotStatus.INCOMPLETE,
                    "A was killed",
                    new TreeMap<>(),
                    new TreeMap<>(),
                    0),
                2_000,
                Instant.EPOCH,
                Duration.ZERO,
                0));
    page.waitForCondition(() -> page.locator(".bracket").count() == 0);
    page.reload();
    await(".sum", "No total: incomplete");
    assertThat(page.locator(".bracket").count()).isZero();
    awaitMarks("snapshot A.1.1", "recorded $1,000");
    assertThat(page.locator("bank-stage .note:text('killed')").isVisible()).isTrue();
  }

  private void decide() {
    console
        .log()
        .decided(
            new BankSnapshot(
                new SnapshotResult<>(
                    SnapshotId.parse("A.1.1"),
                    "A",
                    SnapshotStatus.COMPLETE,
                    null,
                    new TreeMap<>(Map.of("A", new BranchState(1_000), "B", new BranchState(973))),
                    new TreeMap<>(Map.of(new Channel("B", "A"), List.of(new Transfer(27)))),
                    2),
                2_000,
                Instant.EPOCH,
                Duration.ZERO,
                0));
  }

  @Test
  void aKillThatLosesEventsCostsNoDollar() {
    bank.lose("B", () -> bank.deliver("AB"));
    bank.deliverAll();
    bank.release();
    await(".sum", "No total: events are missing");
    decide();
    await(".sum", EXACT);
    await(".figure.snapshot", ".*\\$2,000\\s*✓ exact");
    awaitMarks("snapshot A.1.1", "recorded $1,000", "recorded $973", "B→A caught $27");
    page.keyboard().press("2");
    await("p.verdict", "✓ .*= \\$2,000, exact.*lacks some of its events");
    assertThat(page.locator(".message.backward, .message.guilty").count()).isZero();
  }

  @Test
  void theCutIsDrawnAgainWhenItsEventsFollowTheResult() {
    page.keyboard().press("2");
    decide();
    await("p.verdict", "✓ .*= \\$2,000, exact.*lacks some of its events");
    bank.deliverAll();
    await("p.verdict", "✓ .*= \\$2,000, exact");
    assertThat(page.locator(".message.forward").count()).isOne();
  }

  @Test
  void moneyThatIsCountedTwiceIsNotExplainedAsRight() {
    bank.send("AB", 99);
    bank.add("B", new EventDetails.Receive("A", "0.3", 99, 1_072L, List.of()));
    await("#balances", "\\$1,973");
    pause();
    await(".why", "\\$99 reached B before B had recorded, .*");
  }

  @Test
  void aCrowdedPictureStillAddsUp() {
    List<String> names = List.of("ABCDEFGHI".split(""));
    try (Console nine = Consoles.live(0, new AccessKeys(), names)) {
      ScriptedBank crowd = new ScriptedBank(nine.log());
      names.forEach(from ->
          names.stream().filter(to -> !to.equals(from)).forEach(to -> crowd.send(from + to, 10)));
      names.forEach(name -> crowd.record(name, "A.1.1"));
      crowd.deliverAll();
      page.setViewportSize(390, 664);
      page.navigate(nine.launchLink());
      await(".sum", ".*\\$9,000 ✓ exact");
      assertThat(
              page.locator(".mark:has-text('$')").allTextContents().stream()
                  .mapToInt(text -> Integer.parseInt(text.replaceAll("\\D", "")))
                  .sum())
          .isEqualTo(9_000);
      page.setViewportSize(1280, 720);
      BoundingBox panel = Browser.box(page.locator("bank-screen aside"));
      for (Locator row : page.locator(".receipt :is(li, .sum)").all()) {
        BoundingBox box = Browser.box(row);
        assertThat(box.y).isBetween(panel.y, panel.y + panel.height - box.height);
      }
      assertThat(page.locator(".receipt div + div b").allTextContents())
          .hasSize(9)
          .endsWith("$640");
      page.keyboard().press("2");
      await("ol.caught", ".*64 more\\s+\\$640");
    }
  }

  @Test
  void aRequestWithoutASnapshotReplacesThePreviousResult() {
    bank.deliverAll();
    await(".sum", EXACT);
    console.log().overdue(List.of(new SnapshotRequest("B", null)));
    await(".waiting:visible", "The snapshot is waiting for B\\.");
    await(".results", "snapshot\\s+–\\s*waiting for B");
    assertThat(page.locator(".receipt").count()).isZero();
    console.log().overdue(List.of());
    console
        .log()
        .decided(
            BankSnapshot.none("B", SnapshotStatus.INCOMPLETE, "canceled", 2_000, Instant.EPOCH));
    await(".last", "No snapshot: canceled");
    await(".results", "snapshot\\s+–\\s*canceled");
    bank.record("B", "B.1.1");
    await(".sum", ".* so far");
  }

  @Test
  void aWrongTotalShowsAsWrong() {
    bank.deliver("AB");
    bank.add("A", new EventDetails.Complete("A.1.1"));
    await(".sum", "\\$1,973 \\+ \\$0 caught = \\$1,973 ✗ \\$27 missing");
  }

  @Test
  void aNewSnapshotEndsTheOldSums() {
    bank.deliverAll();
    await(".sum", EXACT);
    console.log().notice(new Notice("", null, true, Map.of("A", 1_000L, "B", 973L)));
    await(".results", ".*✓ exact.*\\$27 missing");
    page.keyboard().press("3");
    page.locator("[role=option]").first().click(); // This pins the old snapshot.
    bank.record("B", "B.1.1");
    await(".results", "snapshot B.1.1\\s+–\\s*under way");
  }

  @Test
  void transfersChangeNoLiveRegion() {
    bank.deliverAll();
    await(".results", ".*✓ exact");
    page.evaluate(
        """
        () => {
          window.changes = 0;
          document.querySelectorAll(":is(output, [aria-live], [role=status]):not([aria-live=off])").forEach(region =>
            new MutationObserver(() => changes++).observe(region, { subtree: true, childList: true }));
        }
        """);
    bank.pass(1_000);
    bank.send("AB", 5);
    await("#in-flight", "\\$5");
    assertThat(page.evaluate("changes")).isEqualTo(0);
  }

  @Test
  void aPhoneShowsTheBankTheSentenceAndTheButtonTogether() {
    page.setViewportSize(390, 664);
    bank.send("AB", 99);
    bank.deliver("AB AB");
    await("#in-flight", "\\$27");
    page.keyboard().press("-");
    await(".factor", "1/2×");
    await(".why", "\\$99 reached B.*");
    BoundingBox main = Browser.box(page.locator("main"));
    for (String selector : List.of("bank-stage", ".why", "button.first")) {
      BoundingBox box = Browser.box(page.locator(selector));
      assertThat(box.y).as(selector).isBetween(main.y, main.y + main.height - box.height);
    }
  }
}
