package cutline.operations.member;

import cutline.core.SnapshotId;
import cutline.operations.log.MemberEventWriter;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.Warning;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Prints what a client does. */
public final class ClientLog extends MemberLog {

  private static final String HINT =
      "; compare the ids, ports and opening balances in their config.json";

  public ClientLog(
      String id,
      StoreLocation store,
      Consumer<String> lines,
      boolean quiet,
      BiConsumer<HaltCause, String> halted,
      MemberEventWriter eventLog) {
    super(id, store, lines, quiet, halted, eventLog);
  }

  @Override
  String title(String member) {
    return "Client " + member;
  }

  @Override
  public void sent(String to, long amount, long balance) {
    if (!quiet) {
      lines.accept(
          "Client %s sent $%,d to Client %s. Balance: $%,d".formatted(name, amount, to, balance));
    }
  }

  @Override
  public void received(String from, long amount, long balance) {
    if (!quiet) {
      lines.accept(
          "Client %s received $%,d from Client %s. Balance: $%,d"
              .formatted(name, amount, from, balance));
    }
  }

  @Override
  public void restored(SnapshotId snapshot) {
    lines.accept(
        "All clients, including Client %s, were restored to snapshot %s."
            .formatted(name, snapshot));
  }

  @Override
  public void warning(Warning warning) {
    if (warning.kind() == Warning.Kind.WRONG_IDENTITY) {
      warn(warning.sentence() + HINT);
    } else {
      super.warning(warning);
    }
  }
}
