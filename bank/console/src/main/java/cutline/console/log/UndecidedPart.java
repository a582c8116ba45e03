package cutline.console.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one process has recorded so far for an undecided snapshot. {@code recordedAt} is the number
 * of the event in which the process recorded its balance.
 */
public record UndecidedPart(
    String snapshot,
    String process,
    long recordedAt,
    @Nullable Long balance,
    List<RecordedChannel> open,
    List<RecordedChannel> closed,
    boolean complete) {

  public record RecordedChannel(String from, long count, long sum) {}
}
