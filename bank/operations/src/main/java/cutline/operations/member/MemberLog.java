package cutline.operations.member;

import cutline.bank.BankDefinition;
import cutline.bank.ProcessLog;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.operations.log.LocalLogWriter;
import cutline.runtime.HaltCause;
import cutline.runtime.ProcessObserver;
import cutline.runtime.Ticker;
import cutline.runtime.Warning;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What branches and clients log in the same way. */
abstract class MemberLog implements ProcessLog {

  final Consumer<String> lines;
  final WarningLines warnings;
  private final BiConsumer<HaltCause, String> halted;
  private final LocalLogWriter eventLog;

  MemberLog(Consumer<String> lines, BiConsumer<HaltCause, String> halted, LocalLogWriter eventLog) {
    this.lines = lines;
    this.warnings = new WarningLines(lines, Ticker.system());
    this.halted = halted;
    this.eventLog = eventLog;
  }

  @Override
  public @Nullable ProcessObserver<BranchState, Transfer> observer(
      String member, BankDefinition bank) {
    return eventLog.observer(member, bank);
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
