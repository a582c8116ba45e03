package cutline.operations.member;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.member.MemberCallbacks;
import cutline.core.SnapshotId;
import cutline.operations.log.MemberEventWriter;
import cutline.runtime.HaltCause;
import cutline.runtime.ProcessObserver;
import cutline.runtime.Ticker;
import cutline.runtime.Warning;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What branches and clients log in the same way. */
abstract class MemberLog implements MemberCallbacks {

  final Consumer<String> lines;
  final WarningLog warnings;
  final boolean quiet;
  private final BiConsumer<HaltCause, String> halted;
  private final MemberEventWriter eventLog;
  private @Nullable SnapshotNarrator narrator;

  MemberLog(
      Consumer<String> lines,
      boolean quiet,
      BiConsumer<HaltCause, String> halted,
      MemberEventWriter eventLog) {
    this.lines = lines;
    this.quiet = quiet;
    this.warnings = new WarningLog(lines, Ticker.system());
    this.halted = halted;
    this.eventLog = eventLog;
  }

  @Override
  public @Nullable ProcessObserver<BranchState, Transfer> observer(
      String member, BankDefinition bank) {
    ProcessObserver<BranchState, Transfer> file = eventLog.observer(member, bank);
    if (quiet) {
      return file;
    }
    SnapshotNarrator terminal =
        new SnapshotNarrator(
            member,
            bank.members().size() - 1,
            this::title,
            lines,
            new NarrationLimit(lines, Ticker.system()));
    narrator = terminal;
    return (number, event) -> {
      terminal.narrate(event);
      if (file != null) {
        file.event(number, event);
      }
    };
  }

  /** Returns what the log calls a member. */
  String title(String member) {
    return member;
  }

  @Override
  public void retrieved(SnapshotId snapshot) {
    if (narrator != null) {
      narrator.retrieved(snapshot);
    }
  }

  @Override
  public void commandGiven(String line) {
    lines.accept(line);
  }

  @Override
  public void halted(HaltCause cause, String reason) {
    halted.accept(cause, reason);
  }

  @Override
  public void connected(String member) {
    eventLog.connected(member);
  }

  @Override
  public void disconnected(String member) {
    eventLog.disconnected(member);
  }

  @Override
  public void warning(Warning warning) {
    warnings.line(warning.sentence());
  }
}
