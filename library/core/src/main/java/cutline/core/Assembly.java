package cutline.core;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the members' reports for one snapshot, and decides how the snapshot ends. Reports may
 * arrive in any order and more than once.
 */
public final class Assembly<S, M> {

  private final SnapshotId id;
  private final TreeSet<String> missing;
  private final SortedMap<String, Report<S, M>> reports = new TreeMap<>();

  /**
   * Creates an assembly that expects one report from each of {@code members}, which must include
   * the initiator.
   */
  public Assembly(SnapshotId id, Collection<String> members) {
    this.id = id;
    this.missing = new TreeSet<>(members);
  }

  /** Returns the sorted names of the members that haven't reported yet. */
  public Collection<String> missing() {
    return new TreeSet<>(missing);
  }

  /** Returns the reports so far, sorted by member. */
  public Collection<Report<S, M>> reports() {
    return List.copyOf(reports.values());
  }

  /**
   * Adds a report. Ignores duplicates and reports from processes that aren't members. The snapshot
   * is aborted if a member sends a {@link FailedReport} or two different reports.
   *
   * @return the snapshot if this report has decided it, otherwise null
   */
  public @Nullable SnapshotResult<S, M> report(Report<S, M> report) {
    String process = report.process();
    Report<S, M> earlier = reports.get(process);
    if (earlier != null) {
      return earlier.equals(report)
          ? null
          : abort(process + " sent two different reports for snapshot " + id);
    }
    if (!missing.remove(process)) {
      return null;
    }
    reports.put(process, report);
    return switch (report) {
      case FailedReport<S, M> failed -> abort(failed.reason());
      case LocalSnapshot<S, M> _ -> missing.isEmpty() ? conclude() : null;
    };
  }

  /** An earlier report may have failed if a restarted initiator could no longer decode it. */
  private SnapshotResult<S, M> conclude() {
    for (Report<S, M> report : reports.values()) {
      if (report instanceof FailedReport<S, M> failed) {
        return abort(failed.reason());
      }
    }
    return decide(SnapshotStatus.COMPLETE, null);
  }

  /** Ends the snapshot as {@link SnapshotStatus#ABORTED}. {@code reason} is a sentence. */
  public SnapshotResult<S, M> abort(String reason) {
    return decide(SnapshotStatus.ABORTED, reason);
  }

  /**
   * Ends the snapshot with the parts reported so far. {@code reason} must be {@code null} if, and
   * only if, the status is {@link SnapshotStatus#COMPLETE}.
   */
  public SnapshotResult<S, M> decide(SnapshotStatus status, @Nullable String reason) {
    SortedMap<String, S> states = new TreeMap<>();
    SortedMap<Channel, List<M>> channels = new TreeMap<>();
    int markers = 0;
    for (Report<S, M> report : reports.values()) {
      if (report instanceof LocalSnapshot<S, M> part) {
        states.put(part.process(), part.state());
        for (var channel : part.channels().entrySet()) {
          markers++;
          if (!channel.getValue().isEmpty()) {
            channels.put(new Channel(channel.getKey(), part.process()), channel.getValue());
          }
        }
      }
    }
    return new SnapshotResult<>(id, id.initiator(), status, reason, states, channels, markers);
  }
}
