package cutline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.cli.command.ExitCode;
import cutline.cli.testing.Program;
import cutline.cli.testing.Said;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFilesTest {

  @TempDir private Path directory;

  private String write(String id, String manifest) throws Exception {
    Path backup = Files.createDirectories(directory.resolve(id));
    Files.writeString(backup.resolve("manifest.json"), manifest.replace('\'', '"'));
    return "" + backup;
  }

  private String write(String id) throws Exception {
    return write(
        id,
        """
        {'schema':'cutline.backup/1','id':'2026010%sT000000.000Z','status':'COMPLETE','durationMicros':1,
        'databases':{'orders':{'origin':'db','version':15,'recovery':{'system':'7','timeline':1,'lsn':'0/1'}}},
        'topics':{},'outside':[],'files':{},'inFlight':0,'hmac':'%s'}
        """
            .formatted(id, "0".repeat(64)));
  }

  @Test
  void listsBackupsAndNamesDamagedOnes() throws Exception {
    Files.move(Path.of(write("2")), directory.resolve("before-upgrade"));
    write("3");
    write("broken", "{}");
    Said said = Said.by("backup", "list", "" + directory);
    assertThat(said.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(said.err()).contains("broken").hasLineCount(1);
    assertThat(said.out())
        .containsSubsequence("3 (", "orders (log positions", "topics     none", "before-upgrade (");
  }

  @Test
  void theExitCodeSaysWhetherABackupCanBeRestored() throws Exception {
    String backup = write("1");
    Said refused = Said.by("backup", "verify", backup);
    assertThat(refused.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(refused.err()).contains("--unsigned");
    assertThat(Said.by("backup", "verify", backup, "--unsigned").exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  void theEnvironmentCannotTurnSignaturesOff() throws Exception {
    Map<String, String> environment = Map.of("CUTLINE_UNSIGNED", "true", "CUTLINE_KEY", "none");
    List<String> verify = Program.command("backup", "verify", write("1"));
    try (Program program = Program.start(directory, environment, verify)) {
      assertThat(program.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    }
  }

  @Test
  void aMissingOrUnusableKeyIsReported() throws Exception {
    Path key = directory.resolve("key");
    List<String> verify = Program.command("backup", "verify", write("1"));
    try (Program program = Program.start(directory, Map.of("CUTLINE_KEY", "" + key), verify)) {
      assertThat(program.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
      assertThat(program.err()).anyMatch(line -> line.contains("there is no key in " + key));
    }
    assertThat(key).doesNotExist();

    Files.writeString(key, "too short");
    try (Program program = Program.start(directory, Map.of("CUTLINE_KEY", "" + key), verify)) {
      assertThat(program.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
      assertThat(program.err()).singleElement().asString().contains("the key file " + key);
    }
  }

  @Test
  void reportsUserErrorsInOneLine() throws Exception {
    String services = "{'databases': {'a': {'url': 'postgresql://127.0.0.1:1/a'}}}";
    Path file = Files.writeString(directory.resolve("file"), services.replace('\'', '"'));
    for (String pin : new String[] {"dump", "lsn"}) {
      Said said = Said.by("backup", "take", "--config", "" + file, "--to", "" + file, "--pin", pin);
      assertThat(said.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
      assertThat(said.err().lines()).last().asString().contains("is a file");
    }
    assertThat(Said.by("backup", "list", file.toString()).err()).contains("it is a file");
    Said away = Said.by("backup", "take", "--config", "" + file, "--to", "" + directory);
    assertThat(away.exitCode()).isEqualTo(ExitCode.NETWORK);
    assertThat(away.err()).contains("database a: ").hasLineCount(1);
    Said check = Said.by("backup", "check", "--config", file.toString());
    assertThat(check.exitCode()).isEqualTo(ExitCode.NETWORK);
    assertThat(check.out()).containsSubsequence("✗ database a: ", "acks=all").doesNotContain("✓");
  }

  @Test
  void aFailedBackupStillWritesMetrics() throws Exception {
    Path file = directory.resolve("cutline.prom");
    String[] take = {
      "backup", "take", "--config=missing.json", "--to=" + directory, "--metrics=" + file
    };
    assertThat(Said.by(take).exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(file)
        .content()
        .containsPattern("run_success\\{.*} 0\n")
        .containsPattern("timestamp_seconds\\{.*} 0\n");
    write("1");
    Said.by(take);
    assertThat(file).content().containsPattern("timestamp_seconds\\{.*} 1767225600\n");
  }
}
