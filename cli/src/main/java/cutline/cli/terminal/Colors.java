package cutline.cli.terminal;

import java.util.Map;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Colors text for a terminal, if colors are on. Only the sixteen standard colors are used, because
 * the terminal's theme keeps them readable.
 */
public final class Colors {

  public enum When {
    auto,
    always,
    never
  }

  public static final Colors NONE = new Colors(Ansi.OFF);

  private final Ansi ansi;

  private Colors(Ansi ansi) {
    this.ansi = ansi;
  }

  public static Colors of(When when, Map<String, String> environment, boolean isTerminal) {
    boolean wanted =
        switch (when) {
          case always -> true;
          case never -> false;
          case auto ->
              isTerminal
                  && environment.getOrDefault("NO_COLOR", "").isEmpty()
                  && !"dumb".equals(environment.get("TERM"));
        };
    return wanted ? new Colors(Ansi.ON) : NONE;
  }

  public static Colors chosen(CommandSpec command) {
    OptionSpec option = command.root().findOption("--color");
    return option != null && option.getValue() instanceof When when
        ? of(when, System.getenv(), Terminals.isOutput())
        : NONE;
  }

  public boolean areOn() {
    return ansi == Ansi.ON;
  }

  public String good(String text) {
    return styled("green", text);
  }

  public String bad(String text) {
    return styled("red,bold", text);
  }

  public String notable(String text) {
    return styled("yellow", text);
  }

  public String faint(String text) {
    return styled("faint", text);
  }

  private String styled(String styles, String text) {
    return areOn() && !text.isEmpty()
        ? Ansi.Style.on(Ansi.Style.parse(styles)) + text + Ansi.Style.reset.on()
        : text;
  }
}
