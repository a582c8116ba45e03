package cutline.cli.web;

import cutline.bank.archive.SnapshotArchiver;
import cutline.bank.config.BankAddress;
import cutline.bank.config.ConfigurationException;
import cutline.cli.command.CommandException;
import cutline.cli.command.TlsOptions;
import cutline.console.Console;
import cutline.console.WebPage;
import cutline.operations.TransportProtocol;
import cutline.operations.UnavailableException;
import cutline.operations.remote.BankView;
import cutline.operations.remote.RemoteBank;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The web page of a bank whose members run in other processes. */
public record BankPage(BankView view, WebPage page) implements AutoCloseable {

  /**
   * Returns {@code null} if the user doesn't want a page. {@code out} receives the links to the
   * page.
   */
  public static @Nullable BankPage open(
      WebOptions webOptions,
      TlsOptions tls,
      BankAddress bank,
      String members,
      Duration timeout,
      SnapshotArchiver archiver,
      Consumer<String> out)
      throws CommandException, ConfigurationException, UnavailableException {
    if (!webOptions.address().isWanted()) {
      return null;
    }
    RemoteBank remote = new RemoteBank(tls.open(TransportProtocol.of(bank.order())), bank, timeout);
    BankView view = new BankView(remote, members, archiver);
    try {
      view.start();
      WebPage page =
          Objects.requireNonNull(
              webOptions.address().serve((at, keys) -> Console.of(at, keys, view.log())));
      webOptions.announce(page, out);
      return new BankPage(view, page);
    } catch (Throwable e) {
      view.close();
      throw e;
    }
  }

  @Override
  public void close() {
    view.close();
    page.close();
  }
}
