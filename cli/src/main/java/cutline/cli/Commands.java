package cutline.cli;

import cutline.cli.branch.BranchCommand;
import cutline.cli.certificates.CertificatesCommand;
import cutline.cli.client.ClientCommand;
import cutline.cli.controller.ControllerCommand;
import cutline.cli.demo.DemoCommand;
import cutline.cli.grade.GradeCommand;
import cutline.cli.logs.CheckCommand;
import cutline.cli.logs.ExportCommand;
import cutline.cli.scenario.GenerateCommand;
import cutline.cli.scenario.RunCommand;
import cutline.cli.simulate.SimulateCommand;
import cutline.cli.snapshots.SnapshotCommand;
import cutline.cli.status.StatusCommand;
import java.util.List;
import java.util.stream.Stream;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** Lists the subcommands of {@code cutline}, in the groups that its help shows. */
final class Commands {

  private record Group(String title, List<Class<?>> commands) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group("Start here", List.of(DemoCommand.class)),
          new Group(
              "Run a bank",
              List.of(
                  BranchCommand.class,
                  ControllerCommand.class,
                  ClientCommand.class,
                  CertificatesCommand.class)),
          new Group(
              "Work with a running bank", List.of(StatusCommand.class, SnapshotCommand.class)),
          new Group("Teach", List.of(GradeCommand.class, GenerateCommand.class)),
          new Group(
              "Simulations and event logs",
              List.of(
                  RunCommand.class,
                  SimulateCommand.class,
                  CheckCommand.class,
                  ExportCommand.class)));

  private Commands() {}

  /**
   * Returns the class of the command that {@code args} names, or the classes of all commands if
   * {@code args} names none. Loading all classes would slow down every start.
   */
  static List<Class<?>> neededFor(String... args) {
    List<Class<?>> all = GROUPS.stream().flatMap(group -> group.commands().stream()).toList();
    return all.stream()
        .filter(command -> args.length > 0 && about(command).name().equals(args[0]))
        .findFirst()
        .<List<Class<?>>>map(List::of)
        .orElseGet(() ->
            Stream.concat(all.stream(), Stream.of(HelpCommand.class, GenerateCompletion.class))
                .toList());
  }

  private static Command about(Class<?> command) {
    return command.getAnnotation(Command.class);
  }

  static String overview() {
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      text.append("%n%s:%n".formatted(group.title()));
      group.commands().stream()
          .map(Commands::about)
          .forEach(
              about -> text.append("  %-12s %s%n".formatted(about.name(), about.description()[0])));
    }
    return text.toString();
  }
}
