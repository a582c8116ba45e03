package cutline.console;

import cutline.bank.config.ConfigurationException;
import cutline.console.web.AccessKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Leads the user to a running console: with links to print, or by opening a browser. */
public final class WebPage implements AutoCloseable {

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

  public void open() {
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
      new ProcessBuilder(opener)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      // If no browser opens, the user can still click the link.
    }
  }

  @Override
  public void close() {
    console.close();
  }
}
