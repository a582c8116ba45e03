package cutline.backupcli;

import cutline.backup.Check;
import cutline.backup.model.BackupException;
import cutline.backup.model.Manifest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Prints results to standard output, as text or JSON, and progress to standard error. */
final class BackupOutput {

  @Option(names = "--json", description = "Print JSON, one object per line.")
  private boolean json;

  @Spec(Spec.Target.MIXEE)
  CommandSpec spec = CommandSpec.create();

  void progress(String sentence) {
    spec.commandLine().getErr().println(printable(sentence));
  }

  void print(String heading, Manifest manifest) {
    if (json) {
      JsonNode shown = JsonMapper.shared().readTree(manifest.json());
      for (JsonNode database : shown.path("databases")) {
        if (database.path("dump") instanceof ObjectNode dump) {
          dump.remove("roles"); // Their settings may be secrets.
        }
      }
      spec.commandLine().getOut().println(shown);
    } else {
      line(heading);
      manifest.coverage().forEach(each -> line("  " + each));
    }
  }

  /** Adds a line to the result. With JSON, it goes to standard error. */
  void remark(String text) {
    if (json) {
      progress(text);
    } else {
      line(text);
    }
  }

  void printAborted(BackupException e) {
    if (json) {
      spec.commandLine()
          .getOut()
          .println(
              JsonMapper.shared()
                  .createObjectNode()
                  .put("schema", Manifest.SCHEMA)
                  .put("status", "ABORTED")
                  .put("reason", e.getMessage()));
    }
  }

  void print(Check check) {
    List<String> reasons = check.failures().stream().map(Throwable::getMessage).toList();
    if (json) {
      spec.commandLine()
          .getOut()
          .println(
              JsonMapper.shared()
                  .createObjectNode()
                  .put("schema", "cutline.backup-check/1")
                  .putPOJO("findings", check.findings())
                  .putPOJO("reasons", reasons)
                  .putPOJO("conditions", Check.CONDITIONS));
      return;
    }
    check.findings().forEach(finding -> line("  " + finding));
    reasons.forEach(reason -> ("✗ " + reason).lines().forEach(this::line));
    if (reasons.isEmpty()) {
      line("✓ These can be backed up.");
    }
    line("A restore is like a crash. Cutline can't check that your application");
    Check.CONDITIONS.forEach(condition -> line("  - " + condition));
  }

  private void line(String text) {
    spec.commandLine().getOut().println(printable(text));
  }

  /** Names come from servers and files, so they could contain a terminal's control characters. */
  static String printable(String text) {
    return text.replaceAll("\\p{Cc}", " ");
  }

  static String age(Manifest backup) {
    Duration age = Duration.between(backup.time(), Instant.now());
    if (age.toDays() > 0) {
      return age.toDays() + " d";
    }
    return age.toHours() > 0 ? age.toHours() + " h" : age.toMinutes() + " min";
  }
}
