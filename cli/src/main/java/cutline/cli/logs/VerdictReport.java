package cutline.cli.logs;

import cutline.bank.config.ConfigurationException;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.web.WebOptions;
import cutline.console.Console;
import cutline.console.ConsoleAddress;
import cutline.console.web.AccessKeys;
import cutline.trace.EventJson;
import cutline.trace.EventLog;
import cutline.trace.LogHeader;
import cutline.trace.LogVerifier;
import cutline.trace.Verdict;
import cutline.trace.Violation;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the verdicts on an event log, and shows the log in the console if the user wants that. */
final class VerdictReport {

  @Option(names = "--json", description = "One JSON object per snapshot (docs/formats.md).")
  private boolean json;

  @Mixin private WebOptions web = new WebOptions();

  boolean isJson() {
    return json;
  }

  /** Returns the exit code. */
  int report(Path file, EventLog log) throws ConfigurationException, CommandException {
    LogVerifier verification = LogVerifier.of(log);
    if (json) {
      printJson(verification);
    } else {
      print(log.header(), verification);
    }
    web.serve((address, keys) -> console(address, keys, file, log));
    if (!verification.violations().isEmpty()) {
      return ExitCode.INCONSISTENT;
    }
    List<Verdict> verdicts = verification.verdicts();
    boolean proven =
        verdicts.stream().allMatch(verdict -> verdict.status() == Verdict.Status.CONSISTENT);
    return proven && !verdicts.isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
  }

  private static Console console(ConsoleAddress address, AccessKeys keys, Path file, EventLog log)
      throws IOException, ConfigurationException {
    try {
      return Console.replay(address, keys, String.valueOf(file.getFileName()), log);
    } catch (ArithmeticException e) {
      throw new ConfigurationException(file + ": the sum of its amounts is too large", e);
    }
  }

  private static void printJson(LogVerifier verification) {
    for (Verdict verdict : verification.verdicts()) {
      System.out.println(EventJson.text(verdict));
    }
    if (!verification.ofLog().isEmpty()) {
      System.out.println(EventJson.line(verification.ofLog()));
    }
  }

  private static void print(LogHeader header, LogVerifier verification) {
    verification.ofLog().forEach(VerdictReport::print);
    for (Verdict verdict : verification.verdicts()) {
      System.out.println("Snapshot " + verdict.snapshot() + "  " + words(verdict, header));
      verdict.violations().forEach(VerdictReport::print);
    }
    if (verification.verdicts().isEmpty()) {
      System.out.println("This log contains no snapshots.");
    }
  }

  private static void print(Violation violation) {
    System.out.println("  ✗ " + violation.sentence());
  }

  private static String words(Verdict verdict, LogHeader header) {
    return switch (verdict.status()) {
      case CONSISTENT -> sum(verdict, header) + "✓ consistent";
      case INCONSISTENT -> sum(verdict, header) + "✗ inconsistent";
      case INCOMPLETE, ABORTED, UNPROVEN ->
          String.valueOf(verdict.reason()).startsWith(BankSnapshot.CANCELED)
              ? verdict.reason() + ". No total."
              : "%s: %s. No total.".formatted(verdict.status(), verdict.reason());
    };
  }

  private static String sum(Verdict verdict, LogHeader header) {
    BigInteger balances = verdict.balanceTotal();
    @Nullable BigInteger total = verdict.total();
    if (balances == null || total == null) {
      return "in flight $%,d  ".formatted(verdict.inFlightTotal());
    }
    return "balances $%,d  in flight $%,d  total $%,d%s  "
        .formatted(
            balances,
            verdict.inFlightTotal(),
            total,
            header.total() == null ? "" : " of $%,d".formatted(header.total()));
  }
}
