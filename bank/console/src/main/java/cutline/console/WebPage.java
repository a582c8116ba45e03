package cutline.console;

import cutline.bank.config.ConfigurationException;
import cutline.console.web.AccessKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Leads the user to a running console: with links to print, or by opening a browser. */
public final class WebPage implements AutoCloseable {

  private static final String NO_BROWSER =
      "--open found no browser. Open the \"Page:\" link yourself.";

  private final ConsoleAddress wanted;
  private final Console console;

  public WebPage(ConsoleAddress wanted, Console console) {
    this.wanted = wanted;
    this.console = console;
  }

  @FunctionalInterface
  public interface Maker {

    Console make(ConsoleAddress address, AccessKeys keys)
        throws IOException, ConfigurationException;
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (wanted.port() != 0 && console.port() != wanted.port()) {
      lines.add(
          "Port %d is taken; the page is on port %d.".formatted(wanted.port(), console.port()));
    }
    if (wanted.isPublic()) {
      lines.add("Other machines can reach the page, and its connections are not encrypted.");
    }
    lines.add("Page: " + console.launchLink());
    lines.add("View only: " + console.guestLink());
    return lines;
  }

  /** Starts a browser. If that fails, {@code warnings} gets a sentence, perhaps only later. */
  public void open(Consumer<String> warnings) {
    String link = console.launchLink();
    String system = System.getProperty("os.name", "");
    List<String> opener =
        system.startsWith("Windows")
            ? List.of(
                System.getenv("SystemRoot") + "\\System32\\rundll32.exe",
                "url.dll,FileProtocolHandler",
                link)
            : List.of(system.startsWith("Mac") ? "open" : "xdg-open", link);
    try {
      var _ =
          new ProcessBuilder(opener)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start()
              .onExit()
              .thenAccept(ended -> {
                if (ended.exitValue() != 0) {
                  warnings.accept(NO_BROWSER);
                }
              });
    } catch (IOException e) {
      warnings.accept(NO_BROWSER);
    }
  }

  @Override
  public void close() {
    console.close();
  }
}
