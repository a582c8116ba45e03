package cutline.console;

import cutline.bank.config.ConfigurationException;
import cutline.console.web.AccessKeys;
import cutline.runtime.files.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Leads the user to a running console: with links to print, or by opening a browser. */
public final class WebPage implements AutoCloseable {

  private static final String NO_BROWSER =
      "--open found no browser. Open the \"Page:\" link yourself.";

  private final ConsoleAddress wanted;
  private final Console console;

  /** The file that {@link #open} has passed to the browser, if any. */
  private volatile @Nullable Path redirect;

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
    String link = writeRedirect();
    if (link == null) {
      warnings.accept("--open can't write a private file. Open the \"Page:\" link yourself.");
      return;
    }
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

  /**
   * Writes the launch link to a private file, because every user can read a command line. A
   * confined browser, such as Ubuntu's, can read neither the temporary directory nor hidden files,
   * so the home directory comes first.
   *
   * @return the file's URL; {@code null} if no private file can be written
   */
  private @Nullable String writeRedirect() {
    for (String place : List.of("user.home", "java.io.tmpdir")) {
      try {
        Path file = Files.createTempFile(Path.of(System.getProperty(place)), "cutline-", ".html");
        redirect = file;
        if (PrivateFiles.tryRestrict(file)) {
          Files.writeString(file, html(console.launchLink(this::deleteRedirect)));
          return file.toUri().toString();
        }
      } catch (IOException | InvalidPathException e) {
        // The next place may work.
      }
      deleteRedirect();
    }
    return null;
  }

  private static String html(String link) {
    return """
    <!DOCTYPE html>
    <meta http-equiv="refresh" content="0; url=%1$s">
    <title>Cutline</title>
    <a href="%1$s">Open the page</a>
    """
        .formatted(link);
  }

  private void deleteRedirect() {
    Path file = redirect;
    if (file != null) {
      var _ = file.toFile().delete();
    }
  }

  @Override
  public void close() {
    deleteRedirect();
    console.close();
  }
}
