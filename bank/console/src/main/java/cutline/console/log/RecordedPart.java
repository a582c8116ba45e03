package cutline.console.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one process has recorded so far for a snapshot. {@code recordedAt} is the number of the
 * event in which the process recorded its balance. {@code ended} is whether the whole snapshot has
 * been completed or abandoned.
 */
public record RecordedPart(
    String snapshot,
    String process,
    long recordedAt,
    @Nullable Long balance,
    List<RecordedChannel> open,
    List<RecordedChannel> closed,
    boolean complete,
    boolean ended) {

  public record RecordedChannel(String from, long count, long sum) {}
}
