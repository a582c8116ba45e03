package cutline.operations.member;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.core.SnapshotId;
import cutline.operations.RunningBanks;
import cutline.operations.log.MemberEventWriter;
import cutline.runtime.listener.HaltCause;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Prints what a branch does, and adds its bank to the {@link RunningBanks}. */
public final class BranchLog extends MemberLog {

  private final RunningBanks banks;

  public BranchLog(
      String name,
      StoreLocation store,
      Consumer<String> lines,
      boolean quiet,
      RunningBanks banks,
      BiConsumer<HaltCause, String> halted,
      MemberEventWriter eventLog) {
    super(name, store, lines, quiet, halted, eventLog);
    this.banks = banks;
  }

  @Override
  public void joined(BankDefinition bank) {
    lines.accept(
        "%s joined a bank with %d branches and a total of $%,d. Balance: $%,d"
            .formatted(name, bank.members().size(), bank.total(), bank.share(name)));
    banks.add(bank.address(), lines);
  }

  @Override
  public void settingsChanged(BankDefinition before, BankDefinition after) {
    for (Member member : after.members()) {
      if (!before.members().contains(member)) {
        lines.accept(
            "%s: the address of %s is now %s, port %d"
                .formatted(name, member.name(), member.host(), member.port()));
      }
    }
    banks.add(after.address(), lines);
  }

  @Override
  public void recovered(BankDefinition bank, long balance) {
    lines.accept(
        "%s resumed in a bank with %d branches and a total of $%,d. Balance: $%,d"
            .formatted(name, bank.members().size(), bank.total(), balance));
    banks.add(bank.address(), lines);
  }

  @Override
  public void startedInEpoch(long epoch) {
    lines.accept(
        "%s: this bank has been restored %s"
            .formatted(name, epoch == 1 ? "once" : "%,d times".formatted(epoch)));
  }

  @Override
  public void sent(String to, long amount, long balance) {
    lines.accept("%s sent $%,d to %s. Balance: $%,d".formatted(name, amount, to, balance));
  }

  @Override
  public void received(String from, long amount, long balance) {
    lines.accept("%s received $%,d from %s. Balance: $%,d".formatted(name, amount, from, balance));
  }

  @Override
  public void restored(SnapshotId snapshot) {
    lines.accept(
        "All branches, including %s, were restored to snapshot %s".formatted(name, snapshot));
  }
}
