package cutline.simulation.scenario;

import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.core.SnapshotResult;

/** Formats a snapshot as a {@code .snap} file (docs/formats.md). */
public final class SnapshotFile {

  private SnapshotFile() {}

  public static String text(int number, SnapshotResult<BranchState, Transfer> snapshot) {
    StringBuilder text = new StringBuilder().append(number).append('\n');
    snapshot
        .states()
        .forEach((process, state) -> text.append("%s %d\n".formatted(process, state.balance())));
    snapshot
        .channels()
        .forEach((channel, messages) ->
            messages.forEach(message ->
                text.append(
                    "%s %s token(%d)\n"
                        .formatted(channel.from(), channel.to(), message.amount()))));
    return text.toString();
  }
}
