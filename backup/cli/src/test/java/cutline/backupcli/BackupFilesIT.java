package cutline.backupcli;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.BackupException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The commands that need no servers: their output, their errors and their exit codes. */
class BackupFilesIT {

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
        {'schema':'cutline.backup/2','id':'2026010%sT000000.000Z','status':'COMPLETE','durationMicros':1,
        'databases':{'orders':{'origin':'db','version':15,'recovery':{'system':'7','timeline':1,'lsn':'0/1'}}},
        'topics':{},'excluded':[],'files':{},'inFlight':0,'hmac':'%s'}
        """
            .formatted(id, "0".repeat(64)));
  }

  @Test
  void listsBackupsAndNamesDamagedOnes() throws Exception {
    Files.move(Path.of(write("2")), directory.resolve("before-upgrade"));
    write("3");
    write("broken", "{}");
    Result result = Result.of("list", "" + directory);
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(result.err()).contains("broken").hasLineCount(1);
    assertThat(result.out())
        .containsSubsequence("3 (", "orders (WAL positions", "topics     none", "before-upgrade (");
  }

  @Test
  @Tag("long")
  void jsonLeavesOutTheRolesBecauseTheirSettingsMayBeSecrets() throws Exception {
    write(
        "1",
        """
        {'schema':'cutline.backup/2','id':'20260101T000000.000Z','status':'COMPLETE','durationMicros':1,
        'databases':{'roles':{'origin':'db','version':15,'dump':{'roles':{'app':['ALTER ROLE app SET a.b TO secret']},
        'unsavedLogins':[],'firstSuperuser':'a','encoding':'UTF8','locale':'','excluded':{'schemas':[],'tables':[]}}}},
        'topics':{},'excluded':[],'files':{'roles.dump':''},'inFlight':0}
        """);
    assertThat(Result.of("list", "" + directory, "--json").out())
        .contains("\"firstSuperuser\":\"a\"")
        .doesNotContain("secret")
        .hasLineCount(1);
  }

  @Test
  @Tag("long")
  void theExitCodeSaysWhetherABackupCanBeRestored() throws Exception {
    String backup = write("1");
    Result refused = Result.of("verify", backup);
    assertThat(refused.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(refused.err()).contains("--unsigned");
    assertThat(Result.of("verify", backup, "--unsigned").exitCode()).isEqualTo(ExitCode.OK);
  }

  @Test
  @Tag("long")
  void theEnvironmentCannotTurnSignaturesOff() throws Exception {
    Map<String, String> environment = Map.of("CUTLINE_UNSIGNED", "true", "CUTLINE_KEY", "none");
    assertThat(Result.of(environment, "verify", write("1")).exitCode())
        .isEqualTo(ExitCode.INCONSISTENT);
  }

  @Test
  @Tag("long")
  void aMissingOrUnusableKeyIsReported() throws Exception {
    Path key = directory.resolve("key");
    Map<String, String> environment = Map.of("CUTLINE_KEY", "" + key);
    Result missing = Result.of(environment, "verify", write("1"));
    assertThat(missing.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
    assertThat(missing.err()).contains("there is no key in " + key);
    assertThat(key).doesNotExist();

    Files.writeString(key, "too short");
    Result unusable = Result.of(environment, "verify", write("1"));
    assertThat(unusable.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(unusable.err()).hasLineCount(1).contains("the key file " + key);
  }

  @Test
  @Tag("long")
  void explainsAnInvalidCommand() throws Exception {
    assertThat(Result.of("demo", "1"))
        .isEqualTo(
            new Result(
                ExitCode.USAGE,
                "",
                "cutline-backup demo: N must be between 2 and 9\nSee ./cutline-backup demo --help\n"));
    assertThat(Result.of("restor").err()).contains("cutline-backup restore");
  }

  @Test
  @Tag("long")
  void reportsUserErrorsInOneLine() throws Exception {
    String services = "{'databases': {'a': {'url': 'postgresql://127.0.0.1:1/a'}}}";
    Path file = Files.writeString(directory.resolve("file"), services.replace('\'', '"'));
    for (String method : new String[] {"dump", "lsn"}) {
      Result result =
          Result.of("take", "--config", "" + file, "--to", "" + file, "--method", method);
      assertThat(result.exitCode()).isEqualTo(ExitCode.CONFIGURATION);
      assertThat(result.err().lines()).last().asString().contains("is a file");
    }
    assertThat(Result.of("list", file.toString()).err()).contains("it is a file");
    Result away = Result.of("take", "--config", "" + file, "--to", "" + directory);
    assertThat(away.exitCode()).isEqualTo(ExitCode.NETWORK);
    assertThat(away.err()).contains("database a: ").hasLineCount(1);
    Result check = Result.of("check", "--config", file.toString());
    assertThat(check.exitCode()).isEqualTo(ExitCode.NETWORK);
    assertThat(check.out()).containsSubsequence("✗ database a: ", "acks=all").doesNotContain("✓");
  }

  @Test
  void commandsKeepTheirOwnLinesButNamesCannotAddAny() throws Exception {
    StringWriter err = new StringWriter();
    CommandLine command = Main.commandLine().setErr(new PrintWriter(err));
    BackupException e = BackupException.refusedInLines(List.of("a\nb is lost. Run:", "  SQL;"));
    command
        .getExecutionExceptionHandler()
        .handleExecutionException(e, command, command.parseArgs());
    assertThat(err.toString().lines())
        .containsExactly("cutline-backup: a b is lost. Run:", "  SQL;");
  }

  @Test
  @Tag("long")
  void aFailedBackupStillWritesMetrics() throws Exception {
    Path file = directory.resolve("cutline.prom");
    String[] take = {"take", "--config=missing.json", "--to=" + directory, "--metrics=" + file};
    assertThat(Result.of(take).exitCode()).isEqualTo(ExitCode.CONFIGURATION);
    assertThat(file)
        .content()
        .containsPattern("run_success\\{.*} 0\n")
        .containsPattern("timestamp_seconds\\{.*} 0\n");
    write("1");
    Result.of(take);
    assertThat(file).content().containsPattern("timestamp_seconds\\{.*} 1767225600\n");
  }
}
