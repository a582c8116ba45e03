package cutline.bench;

import cutline.bank.config.Member;
import cutline.cli.command.ThisProgram;
import cutline.operations.supervisor.LocalBank;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * How long a person waits for a large bank: all branches start at once with {@code ./branch}, and
 * then {@code ./controller} takes a snapshot. Both have the default options.
 */
final class ManyBranches {

  private static final List<Integer> SIZES = List.of(4, 20, 40);

  private ManyBranches() {}

  static void measure(Setting setting) throws Exception {
    for (int size : SIZES) {
      measure(setting, size);
    }
  }

  private static void measure(Setting setting, int size) throws Exception {
    Path directory = Files.createTempDirectory(setting.directory(), "bank");
    List<Child> programs = new ArrayList<>();
    try {
      List<String> lines = new ArrayList<>();
      long began = System.nanoTime();
      for (Member member : LocalBank.members(size)) {
        String name = "B" + lines.size();
        lines.add("%s %s %d".formatted(name, member.host(), member.port()));
        ProcessBuilder branch =
            launcher(directory, "branch", name, member.port(), "--until-end-of-input");
        programs.add(new Child(name, branch.redirectErrorStream(true)));
      }
      for (Child branch : programs) {
        var _ = branch.readLine(); // It says that the branch is listening.
      }
      print(setting, size, "listen", began);

      Files.write(directory.resolve("branches.txt"), lines);
      began = System.nanoTime();
      ProcessBuilder controller =
          launcher(directory, "controller", 1_000 * size, "branches.txt", "--json");
      programs.add(new Child("the controller", controller.redirectError(Redirect.DISCARD)));
      String snapshot = programs.getLast().readLine();
      if (!snapshot.contains("\"consistent\":true")) {
        throw new IOException("the first snapshot isn't exact: " + snapshot);
      }
      print(setting, size, "first", began);
    } finally {
      programs.forEach(Child::close);
    }
  }

  private static ProcessBuilder launcher(Path directory, String name, Object... arguments) {
    List<String> command = new ArrayList<>(Stream.of(arguments).map(String::valueOf).toList());
    command.addFirst(ThisProgram.repository().orElseThrow().resolve("cli/target/bin/" + name) + "");
    return new ProcessBuilder(command).directory(directory.toFile());
  }

  private static void print(Setting setting, int size, String what, long began) {
    Rounds once = new Rounds(List.of((System.nanoTime() - began) / 1e3));
    setting.figures().print("many.%d.%s".formatted(size, what), once, "us");
  }
}
