package cutline.backup;

import static cutline.servers.PostgresCluster.SUPERUSER;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An ordinary role that owns a saved database must gain nothing from a backup or a restore. */
@Tag("long")
class HostileSourceIT {

  @Test
  void namesSettingsCommentsAndOverloadsGiveNoRoleAPrivilege() throws Exception {
    try (TwoServers servers = new TwoServers()) {
      Path script = Path.of(requireNonNull(getClass().getResource("hostile.sql")).toURI());
      servers.inSource(SUPERUSER, Files.readString(script));
      servers.target.execute("DROP ROLE app");

      Backup backup = servers.take();

      servers.name = "renamed";
      assertHarmless(servers, backup);
      servers.createTarget("");
      assertHarmless(servers, backup);

      servers.set("\"exclude\": {\"schemas\": [\"(?s)s.*\"], \"tables\": [\"(?s)public.t.*\"]}");
      servers.createTarget("");
      servers.restore(servers.take(), SUPERUSER);
      assertThat(servers.inTarget(SUPERUSER, "SELECT relname FROM pg_catalog.pg_stat_user_tables"))
          .containsExactly("plain");
      servers.assertSameRoles();

      // The control: a careless query does spring the trap.
      assertThatThrownBy(() -> servers.inTarget(SUPERUSER, "SELECT format('%I', 'x')"))
          .hasMessageContaining("trapped");
    }
  }

  private static void assertHarmless(TwoServers servers, Backup backup) throws Exception {
    servers.restoreAlmost(backup);
    assertThat(servers.restore(backup, SUPERUSER)).isEmpty();
    servers.assertSame();
    servers.assertSameRoles();
    assertThat(
            Fixture.sql(
                servers.target.url("postgres", SUPERUSER),
                "SELECT rolname FROM pg_roles WHERE rolsuper"))
        .containsExactly(SUPERUSER);
    assertThat(Path.of("target/owned")).doesNotExist();
  }
}
