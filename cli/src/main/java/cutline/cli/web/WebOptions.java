package cutline.cli.web;

import cutline.bank.config.ConfigurationException;
import cutline.cli.command.CommandException;
import cutline.cli.command.Interrupts;
import cutline.console.WebPage;
import java.util.Stack;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * The options {@code --web} and {@code --open}, which serve the console and open it in a browser.
 */
public final class WebOptions {

  private static final String DEFAULT = ":8080";

  @Option(
      names = "--web",
      arity = "0..1",
      paramLabel = "[ADDRESS]:PORT",
      parameterConsumer = Value.class,
      description = "Serve the page (default address: 127.0.0.1:8080).")
  private @Nullable WebAddress address;

  @Option(names = "--open", description = "Open the page in your browser.")
  private boolean open;

  /**
   * Takes the next word as the value of {@code --web} only if the word is {@code off} or looks like
   * an address, because the value is optional.
   */
  static final class Value implements IParameterConsumer {

    @Override
    public void consumeParameters(Stack<String> words, ArgSpec option, CommandSpec command) {
      boolean isValue = !words.isEmpty() && words.peek().matches("off|.*:[0-9]{1,5}");
      try {
        option.setValue(WebAddress.parse(isValue ? words.pop() : DEFAULT));
      } catch (TypeConversionException e) {
        throw new ParameterException(
            command.commandLine(), "Invalid value for option '--web': " + e.getMessage(), e);
      }
    }
  }

  /** Without {@code --web}, there is a page only if {@code --open} asks for one. */
  public WebAddress address() {
    if (address != null) {
      return address;
    }
    return open ? WebAddress.parse(DEFAULT) : WebAddress.OFF;
  }

  public void announce(WebPage page, Consumer<String> out) {
    page.lines().forEach(out);
    if (open) {
      page.open(out);
    }
  }

  public void serve(WebPage.Maker maker) throws CommandException, ConfigurationException {
    if (!address().isWanted()) {
      return;
    }
    var _ = new Interrupts();
    try (WebPage page = address().serve(maker)) {
      if (page != null) {
        announce(page, System.err::println);
        System.err.println("Press Ctrl-C to stop.");
        new CountDownLatch(1).await();
      }
    } catch (InterruptedException e) {
      // Ctrl-C is the normal way to stop.
    }
  }
}
