package cutline.cli.certificates;

import cutline.bank.member.Role;
import cutline.cli.command.CommandException;
import cutline.cli.command.ExitCode;
import cutline.cli.command.FileNames;
import cutline.cli.command.UsageErrors;
import cutline.netty.CertificateAuthority;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "certificates",
    description = {
      "Issues certificates for the members of a bank (--tls).",
      "Each NAME gets a subdirectory of DIR. The signing key stays in DIR and is used again"
          + " when you repeat the command."
    },
    mixinStandardHelpOptions = true)
public final class CertificatesCommand implements Callable<Integer> {

  private record Holder(String name, String role) {}

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      arity = "1..*",
      paramLabel = "NAME[:ROLE]",
      description =
          "A branch, client or person. ROLE is"
              + " view, operate (snapshots, pauses) or administer (distribute money, restore). The"
              + " default is view, or administer if NAME is controller.")
  private List<String> holders = List.of();

  @Option(
      names = "--to",
      paramLabel = "DIR",
      required = true,
      description = "Directory for the certificates.")
  private Path directory = Path.of("");

  @Option(
      names = "--days",
      paramLabel = "N",
      defaultValue = "90",
      description = "Days until the certificates expire (default: ${DEFAULT-VALUE}).")
  private int days;

  @Override
  public Integer call() throws CommandException {
    UsageErrors.require(spec, days >= 1 && days <= 36_500, "--days must be between 1 and 36500");
    List<Holder> parsed = holders.stream().map(this::parse).toList();
    try {
      CertificateAuthority authority = new CertificateAuthority(directory);
      for (Holder holder : parsed) {
        String name = holder.name();
        String role = holder.role();
        Path to = directory.resolve(FileNames.of(name));
        authority.issue(to, List.of(name), List.of(role), days);
        spec.commandLine()
            .getOut()
            .printf("%s: for %s, with the role %s, valid for %d days%n", to, name, role, days);
      }
      return ExitCode.OK;
    } catch (FileSystemException e) {
      throw new CommandException(ExitCode.CONFIGURATION, "can't write " + e.getMessage());
    } catch (IOException e) {
      throw new CommandException(ExitCode.CONFIGURATION, String.valueOf(e.getMessage()));
    }
  }

  private Holder parse(String text) {
    int colon = text.lastIndexOf(':');
    String name = colon < 0 ? text : text.substring(0, colon);
    Role usual = name.equals("controller") ? Role.ADMINISTER : Role.VIEW;
    String role = colon < 0 ? usual.word() : text.substring(colon + 1);
    UsageErrors.require(spec, !name.isEmpty(), "a NAME is empty");
    UsageErrors.require(
        spec,
        Arrays.stream(Role.values()).anyMatch(each -> each.word().equals(role)),
        text + ": the role must be view, operate or administer");
    return new Holder(name, role);
  }
}
