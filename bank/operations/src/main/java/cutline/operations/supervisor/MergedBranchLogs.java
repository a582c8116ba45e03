package cutline.operations.supervisor;

import cutline.operations.log.LiveLog;
import cutline.operations.log.MemberEventWriter;
import cutline.runtime.encoding.Untrusted;
import cutline.trace.Event;
import cutline.trace.EventDetails;
import cutline.trace.EventLogException;
import cutline.trace.LocalEvent;
import cutline.trace.LocalLogReader;
import cutline.trace.LogHeader;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Merges the logs of all branches of a {@link LocalBank}. The branches write their logs to pipes,
 * from which even the last events of a killed branch can be read.
 */
public final class MergedBranchLogs implements AutoCloseable {

  public static final List<String> OPTIONS = List.of("--log", "-");

  private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

  /** How each line of a branch's log starts. Anything else was printed with {@code System.out}. */
  private static final Pattern LOG_LINE = Pattern.compile("\\{\"(schema|number|at)\":");

  private final LiveLog log;
  private final Consumer<String> terminal;
  private final Runnable brokenOff;
  private final Map<String, Thread> followers = new HashMap<>();
  private final Map<String, LocalLogReader> readers = new HashMap<>();

  /**
   * {@code terminal} gets warnings, and whatever else the branches print. {@code brokenOff} runs if
   * the log ends early, because a branch's log is invalid.
   */
  public MergedBranchLogs(
      LogHeader header, Consumer<Event> out, Consumer<String> terminal, Runnable brokenOff) {
    this.log = new LiveLog(header, out);
    this.terminal = terminal;
    this.brokenOff = brokenOff;
    for (String name : header.processes().names()) {
      readers.put(name, new LocalLogReader(name, header));
    }
  }

  /**
   * Reads the log of a new process. If the process is a restarted branch, the rest of the branch's
   * previous log is read first.
   */
  public synchronized void follow(BranchSubprocess branch) {
    Thread earlier = followers.get(branch.name());
    followers.put(branch.name(), Thread.ofPlatform().daemon().start(() -> follow(branch, earlier)));
  }

  private void follow(BranchSubprocess branch, @Nullable Thread earlier) {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(branch.output(), StandardCharsets.UTF_8))) {
      if (earlier != null) {
        earlier.join();
      }
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        read(branch.name(), line);
      }
      if (branch.awaitKill()) {
        log.take(new LocalEvent(branch.name(), MemberEventWriter.now(), new EventDetails.Kill()));
      }
    } catch (IOException | InterruptedException e) {
      // Stop reading. If events are missing, there will be a gap in the sequence numbers.
    }
  }

  /** A line can have both text and an event, because {@code System.out.print} doesn't end it. */
  void read(String process, String line) {
    Matcher logged = LOG_LINE.matcher(line);
    int start = logged.find() ? logged.start() : line.length();
    if (start > 0) {
      terminal.accept(process + ": " + Untrusted.line(line.substring(0, start)));
    }
    if (start < line.length()) {
      take(process, line.substring(start));
    }
  }

  private synchronized void take(String process, String line) {
    LocalLogReader reader = readers.get(process);
    if (reader == null) {
      return;
    }
    try {
      reader.line("the log of " + process + ": ", line).forEach(log::take);
    } catch (EventLogException e) {
      readers.clear();
      log.end();
      brokenOff.run();
      terminal.accept("The log ends here: " + e.getMessage());
    }
  }

  /** Reads the rest of the logs. Call this after the branches' processes have ended. */
  @Override
  public void close() {
    List<Thread> last;
    synchronized (this) {
      last = List.copyOf(followers.values());
    }
    try {
      for (Thread follower : last) {
        if (!follower.join(END_TIMEOUT)) {
          terminal.accept("The log may be incomplete at the end");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    log.end();
  }
}
