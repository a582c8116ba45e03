package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.servers.PostgresCluster;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores a backup from the installed PostgreSQL into the newest, which comes from conda-forge.
 */
@Tag("long")
class StagingIT {

  private static final int NEWEST = 18;

  @Test
  void restoresIntoTheNewestVersionTwice(@TempDir Path directory) throws Exception {
    Fixture.requireClientPrograms();
    Assumptions.assumeTrue(
        new ProcessBuilder("sh", "-c", "command -v micromamba").start().waitFor() == 0,
        "needs micromamba");
    String install =
        "micromamba create -qy -r \"$0/cache\" -p \"$0/newest\" --override-channels -c conda-forge postgresql=%d && chmod -R a+rX \"$0\""
            .formatted(NEWEST);
    new Child(PostgresCluster.program(List.of("sh", "-c", install, directory.toString())).start())
        .assertSucceeds();
    Path programs = directory.resolve("newest/bin");
    Map<String, String> path =
        Map.of("PATH", programs + File.pathSeparator + System.getenv("PATH"));

    Fixture app = new Fixture();
    app.sql(QuiesceScripts.install());
    app.createTopic(app.name, 1, Map.of());
    Fixture.send(app.name, "finished", "in flight");
    Fixture.commit(app.name, app.name, 0, 1);
    Backup backup = app.take();
    try (PostgresCluster staging = new PostgresCluster(programs, "")) {
      String target =
          Fixture.json(
              Map.of("shop", staging.url("shop", PostgresCluster.SUPERUSER)),
              "," + Fixture.kafkaJson("restorer"));
      for (int i = 0; i < 2; i++) {
        staging.execute("DROP DATABASE IF EXISTS shop");
        Fixture.deleteTopics(app.name);
        Child.startWith(path, "restore", target, backup.directory()).assertSucceeds();
        assertThat(
                Fixture.sql(
                    staging.url("shop", PostgresCluster.OWNER), "DELETE FROM sale RETURNING id"))
            .containsExactly("1");
        assertThat(Fixture.unread(app.name, app.name)).containsExactly("in flight");
      }
      Child.startWith(
              path,
              "take",
              Fixture.json(Map.of("shop", staging.url("shop", PostgresCluster.BACKUP)), ""),
              app.directory)
          .assertSucceeds();
    }
  }
}
