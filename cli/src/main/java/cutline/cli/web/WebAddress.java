package cutline.cli.web;

import cutline.bank.config.ConfigurationException;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.console.ConsoleAddress;
import cutline.console.WebPage;
import cutline.console.web.AccessKeys;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** The value of {@code --web}: the address on which to serve the console, or {@code off}. */
public final class WebAddress {

  public static final WebAddress OFF = new WebAddress(null);
  private static final String NONE = "off";

  private final @Nullable ConsoleAddress address;

  private WebAddress(@Nullable ConsoleAddress address) {
    this.address = address;
  }

  public static WebAddress parse(String text) {
    if (text.equals(NONE)) {
      return OFF;
    }
    try {
      return new WebAddress(ConsoleAddress.parse(text));
    } catch (IllegalArgumentException e) {
      throw new CommandLine.TypeConversionException(e.getMessage());
    }
  }

  public boolean isWanted() {
    return address != null;
  }

  public @Nullable WebPage serve(WebPage.Maker maker)
      throws CommandException, ConfigurationException {
    ConsoleAddress wanted = address;
    if (wanted == null) {
      return null;
    }
    try {
      return new WebPage(wanted, maker.make(wanted, new AccessKeys()));
    } catch (IOException e) {
      throw new CommandException(
          ExitCode.NETWORK,
          "the page can't listen on %s, port %d or above: %s"
              .formatted(wanted.host(), wanted.port(), e.getMessage()));
    }
  }
}
