package cutline.console.lesson;

import static cutline.trace.EventText.dollars;
import static java.util.Objects.requireNonNull;

import cutline.console.log.SnapshotTrack;
import cutline.console.log.WatchedLog;
import cutline.simulation.scenario.Caption;
import cutline.simulation.scenario.MessageChanges;
import cutline.simulation.scenario.MessageChanges.Change;
import cutline.simulation.scenario.ScenarioRun.LogCaption;
import cutline.trace.LoggedMessage;
import cutline.trace.LoggedMessages;
import java.util.ArrayList;
import java.util.List;

/**
 * The captions of a changed run. A lesson's own words describe only its original run, so these ask
 * "What if?", and answer with what the log shows.
 */
public final class Narration {

  private Narration() {}

  /** If {@code changes} is empty, the run has other delays. */
  public static List<LogCaption> of(Scenario.Run run, MessageChanges changes, WatchedLog log) {
    List<LogCaption> captions = new ArrayList<>();
    List<String> answers = new ArrayList<>();
    log.snapshots(Integer.MAX_VALUE, List::copyOf).forEach(each -> answers.add(result(each)));
    long lost = 0;
    long inFlight = 0;
    for (LoggedMessage message : new LoggedMessages(run.log()).all()) {
      Change change = changes.byMessage().get(message.id());
      if (change != null) {
        captions.add(say(0, question(message, change)));
      }
      Long amount = message.amount();
      if (amount != null && change instanceof Change.Drop) {
        lost += amount;
      } else if (amount != null && message.received() == null) {
        inFlight += amount;
      }
    }
    if (captions.isEmpty()) {
      captions.add(say(0, "What if each message took a different time?"));
    }
    run.captions().stream()
        .filter(each -> each.caption() instanceof Caption.Read)
        .forEach(captions::add);
    if (answers.isEmpty()) {
      answers.add(
          "This run takes no snapshot. It ends with %s in balances and %s in flight."
              .formatted(dollars(requireNonNull(log.now().balanceTotal())), dollars(inFlight)));
    }
    if (lost > 0) {
      answers.add("By the end, the bank itself has lost %s.".formatted(dollars(lost)));
    }
    captions.add(say(log.last(), String.join(" ", answers)));
    return captions;
  }

  private static LogCaption say(long after, String text) {
    return new LogCaption(after, new Caption.Say(text));
  }

  private static String question(LoggedMessage message, Change change) {
    Long amount = message.amount();
    return "What if %s from %s to %s had %s?"
        .formatted(
            amount == null
                ? "snapshot %s's marker".formatted(message.snapshot())
                : "the " + dollars(amount),
            message.channel().from(),
            message.channel().to(),
            change instanceof Change.Delay(int ticks)
                ? "taken %d ticks longer".formatted(ticks)
                : "been lost");
  }

  private static String result(SnapshotTrack snapshot) {
    String name = "Snapshot " + snapshot.id();
    return switch (snapshot.status()) {
      case "COMPLETE" ->
          "%s finds %s in balances and %s in flight. That makes %s, %s."
              .formatted(
                  name,
                  dollars(snapshot.balanceTotal()),
                  dollars(snapshot.inFlightTotal()),
                  dollars(requireNonNull(snapshot.total())),
                  verdict(snapshot));
      case "ABORTED" ->
          name
              + " is aborted, because a marker says that more transfers were sent than have arrived.";
      default -> name + " never completes, because it waits for the lost message.";
    };
  }

  private static String verdict(SnapshotTrack snapshot) {
    long expected = requireNonNull(snapshot.expected());
    if (requireNonNull(snapshot.total()).longValueExact() != expected) {
      return "instead of " + dollars(expected);
    }
    return requireNonNull(snapshot.consistent()) ? "which is exact" : "but only by luck";
  }
}
