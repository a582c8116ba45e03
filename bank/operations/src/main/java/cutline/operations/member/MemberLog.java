package cutline.operations.member;

import cutline.bank.config.BankDefinition;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.Transfer;
import cutline.bank.member.MemberCallbacks;
import cutline.core.SnapshotId;
import cutline.operations.log.MemberEventWriter;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.ProcessObserver;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.DialFailure;
import cutline.runtime.time.Ticker;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What branches and clients log in the same way. */
abstract class MemberLog implements MemberCallbacks {

  final String name;
  final Consumer<String> lines;
  private final WarningLog warnings;
  final boolean quiet;
  private final BiConsumer<HaltCause, String> halted;
  private final MemberEventWriter eventLog;
  private final StoreLocation store;

  /** The peers that a line has called online or offline. */
  private final Set<String> known = new HashSet<>();

  private @Nullable SnapshotNarrator narrator;

  MemberLog(
      String name,
      StoreLocation store,
      Consumer<String> lines,
      boolean quiet,
      BiConsumer<HaltCause, String> halted,
      MemberEventWriter eventLog) {
    this.name = name;
    this.store = store;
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
  public String howToStartOver() {
    return store.howToStartOver();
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
    known.add(member);
    lines.accept(title(member) + " is online.");
  }

  @Override
  public void disconnected(String member) {
    eventLog.disconnected(member);
    lines.accept(title(member) + " is offline.");
  }

  /** Reports an absent peer only once, although this member keeps trying to connect to it. */
  @Override
  public void unreachable(String member, DialFailure failure, String sentence) {
    if (!failure.isAbsent()) {
      warn(sentence);
    } else if (known.add(member)) {
      lines.accept(title(member) + " is not online yet.");
    }
  }

  @Override
  public void warning(Warning warning) {
    warn(
        switch (warning.kind()) {
          case LOST_STATE ->
              "%s can't rejoin its bank, because %s was empty. Start it with its earlier data. Or, to start over, stop all members and %s"
                  .formatted(name, store.name(), store.howToStartOver());
          case OUTDATED_STATE ->
              warning.sentence() + "; see docs/use/bank.md#when-a-directory-is-lost";
          default -> warning.sentence();
        });
  }

  void warn(String sentence) {
    warnings.line(
        sentence.startsWith(name + " ")
            ? title(name) + sentence.substring(name.length())
            : sentence);
  }
}
