package cutline.operations.member;

import cutline.core.SnapshotId;
import cutline.operations.log.MemberEventWriter;
import cutline.runtime.DialFailure;
import cutline.runtime.HaltCause;
import cutline.runtime.Warning;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Prints what a client does, and which other clients are online. */
public final class ClientLog extends MemberLog {

  private static final String HINT =
      "; compare the ids, ports and opening balances in their config.json";

  private final String id;

  private final Set<String> known = new HashSet<>();

  public ClientLog(
      String id,
      Consumer<String> lines,
      boolean quiet,
      BiConsumer<HaltCause, String> halted,
      MemberEventWriter eventLog) {
    super(lines, quiet, halted, eventLog);
    this.id = id;
  }

  @Override
  String title(String member) {
    return "Client " + member;
  }

  @Override
  public void sent(String to, long amount, long balance) {
    if (!quiet) {
      lines.accept(
          "Client %s sent $%,d to Client %s. Balance: $%,d".formatted(id, amount, to, balance));
    }
  }

  @Override
  public void received(String from, long amount, long balance) {
    if (!quiet) {
      lines.accept(
          "Client %s received $%,d from Client %s. Balance: $%,d"
              .formatted(id, amount, from, balance));
    }
  }

  @Override
  public void restored(SnapshotId snapshot) {
    lines.accept(
        "All clients, including Client %s, were restored to snapshot %s.".formatted(id, snapshot));
  }

  @Override
  public void connected(String member) {
    super.connected(member);
    known.add(member);
    lines.accept("Client %s is online.".formatted(member));
  }

  @Override
  public void disconnected(String member) {
    super.disconnected(member);
    lines.accept("Client %s is offline.".formatted(member));
  }

  /** Reports an absent member only once, although this client keeps trying to connect to it. */
  @Override
  public void unreachable(String member, DialFailure failure, String sentence) {
    if (!failure.isAbsent()) {
      warnings.line("Client " + sentence);
    } else if (known.add(member)) {
      lines.accept("Client %s is not online yet.".formatted(member));
    }
  }

  @Override
  public void warning(Warning warning) {
    String sentence = warning.sentence();
    String text = sentence.startsWith(id + " ") ? "Client " + sentence : sentence;
    warnings.line(warning.kind() == Warning.Kind.WRONG_IDENTITY ? text + HINT : text);
  }
}
