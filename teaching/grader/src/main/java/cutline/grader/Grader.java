package cutline.grader;

import cutline.grader.judge.Grade;
import cutline.grader.judge.Results;
import cutline.grader.judge.RoundResult;
import cutline.grader.traffic.BankMessage.Kind;
import cutline.grader.traffic.Round;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Grades one bank, round by round. */
final class Grader {

  /**
   * The least interval, in milliseconds, for a bank that connects for each message. A busy proxy
   * can't keep up with more.
   */
  private static final int CONNECTING_INTERVAL = 100;

  private final @Nullable Sandbox sandbox;
  private Settings settings;
  private boolean hasStarted;
  private boolean isUnderstood;
  private int minInterval;

  private String fileEnd = "";

  /** The bank's programs will run in the current directory, with all of the user's rights. */
  Grader(Settings settings) {
    this(settings, null);
  }

  Grader(Settings settings, @Nullable Sandbox sandbox) {
    this.settings = settings;
    this.sandbox = sandbox;
  }

  /**
   * Runs the rounds. Stops early if the bank can't be graded, or sends no marker in two rounds.
   *
   * @param progress is called before each round, with the grade so far
   * @throws IOException if Cutline can't open a port, write a temporary file or start a shell
   */
  Results grade(BiConsumer<Round, Grade> progress) throws IOException, InterruptedException {
    Results results = new Results(settings.rounds());
    boolean hasMarkers = false;
    for (Round round : settings.rounds()) {
      progress.accept(round, results.grade());
      RoundResult result = run(round, false);
      if (hasStarted && !result.hasOpened() && round == settings.rounds().getFirst()) {
        // Some controllers need a line break at the end of their file, and others can't handle one.
        fileEnd = "\n";
        RoundResult retry = run(round, false);
        if (retry.hasOpened()) {
          result = retry;
        } else {
          fileEnd = "";
        }
      }
      if (result.endsGrading() && (result.hasOpened() || round != settings.rounds().getFirst())) {
        // By bad luck, a bank can fail to start, fall behind, or get stuck and so lack some kinds
        // of messages.
        result = run(round, false);
      }
      results.add(result);

      if (round == Round.OVERTAKING && !result.reusesConnections()) {
        minInterval = CONNECTING_INTERVAL;
      }
      hasMarkers |= result.hasSeen(Kind.MARKER);
      if (result.endsGrading() || (!hasMarkers && round != settings.rounds().getFirst())) {
        break;
      }
    }
    for (Round round : settings.rounds()) {
      if (results.deservesSecondRun(round)) {
        progress.accept(round, results.grade());
        results.add(run(round, results.mustSeparateMessages(round)));
      }
    }
    return results;
  }

  /**
   * A branch that ends before it listens gets another try, because another program may have taken
   * its port. If the branches have never started, they are also tried without the interval.
   */
  private RoundResult run(Round round, boolean separatesMessages)
      throws IOException, InterruptedException {
    List<Settings> attempts = new ArrayList<>(List.of(settings, settings));
    if (!hasStarted && settings.takesInterval()) {
      attempts.add(settings.withoutInterval());
    }
    RoundResult result = null;
    for (Settings attempt : attempts) {
      try (RoundRun run = new RoundRun(round, attempt, sandbox, isUnderstood)) {
        RoundResult next = run.run(fileEnd, minInterval, separatesMessages);
        isUnderstood = next.isUnderstood();
        String how = attempt.equals(settings) ? "on a second try" : "without the interval";
        result = result == null ? next : result.then(how, next);
        if (!run.isFalseStart()) {
          hasStarted = true;
          settings = attempt;
          break;
        }
      }
    }
    return Objects.requireNonNull(result);
  }
}
