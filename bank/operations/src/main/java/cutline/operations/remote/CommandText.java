package cutline.operations.remote;

import cutline.bank.config.DidYouMean;
import cutline.console.log.Command;
import cutline.core.SnapshotId;
import cutline.runtime.encoding.Untrusted;
import java.util.List;
import java.util.Locale;

/** Parses the commands that a user types at the demo's prompt, such as {@code kill B}. */
public final class CommandText {

  private static final List<String> WORDS =
      List.of(
          "snapshot",
          "cancel",
          "naive",
          "restore",
          "kill",
          "restart",
          "pause",
          "help",
          "quit",
          "exit");

  private CommandText() {}

  /**
   * Parses a command, which may be abbreviated to one letter. If {@code isPaused} is true, the
   * command {@code pause} resumes the bank.
   *
   * @throws IllegalArgumentException if the line is invalid; the message is for the user
   */
  public static Command parse(String line, List<String> branches, boolean isPaused) {
    String[] words = Untrusted.line(line).strip().split("\\s+", 2);
    String verb = shortened(words[0]);
    String rest = words.length == 1 ? "" : words[1];
    return switch (verb.toLowerCase(Locale.ROOT)) {
      case "s", "snapshot" ->
          new Command(
              Command.Kind.SNAPSHOT, rest.isEmpty() ? null : branch(verb, rest, branches), null);
      case "k", "kill" -> new Command(Command.Kind.KILL, branch(verb, rest, branches), null);
      case "r", "restart" -> new Command(Command.Kind.RESTART, branch(verb, rest, branches), null);
      case "b", "restore" -> new Command(Command.Kind.RESTORE, null, snapshot(verb, rest));
      case "c", "cancel" -> new Command(Command.Kind.CANCEL, null, null);
      case "n", "naive" -> new Command(Command.Kind.NAIVE, null, null);
      case "p", "pause" ->
          new Command(isPaused ? Command.Kind.RESUME : Command.Kind.PAUSE, null, null);
      default ->
          throw new IllegalArgumentException(
              DidYouMean.closest(verb, WORDS)
                  .map(word -> "No command '%s'. Did you mean %s?".formatted(verb, word))
                  .orElse("No command '%s'. Type ? for a list".formatted(verb)));
    };
  }

  private static String branch(String verb, String name, List<String> branches) {
    String all = String.join(" ", branches);
    return branches.stream()
        .filter(branch -> branch.equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                name.isEmpty()
                    ? "%s needs the name of a branch: %s".formatted(verb, all)
                    : "No branch %s. Branches: %s".formatted(shortened(name), all)));
  }

  private static SnapshotId snapshot(String verb, String id) {
    try {
      return SnapshotId.parse(id.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "%s needs the id of a snapshot, for example: %s A.1.1".formatted(verb, verb), e);
    }
  }

  private static String shortened(String word) {
    return word.length() > 20 ? word.substring(0, 20) + "…" : word;
  }
}
