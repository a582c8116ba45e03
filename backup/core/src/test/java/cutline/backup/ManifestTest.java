package cutline.backup;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.backup.model.Exclusions;
import cutline.backup.model.Manifest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a backup's summary says. */
class ManifestTest {

  private static Manifest.Database database(String origin, String owner, String... otherLogins) {
    var roles = Map.of(owner, List.of("CREATE ROLE " + owner));
    var none = new Exclusions(List.of(), List.of());
    return new Manifest.Database(
        origin,
        15,
        new Manifest.Dump(roles, List.of(otherLogins), "", "", "", null, null, none),
        null);
  }

  @Test
  void namesTheLoginsThatNoDatabaseOfTheirServerHasSaved() {
    var databases =
        Map.of(
            "a", database("db1/a 7 1", "ann", "bob", "metrics"),
            "b", database("db1/b 7 2", "bob", "ann", "metrics"),
            "c", database("db2/c 7 1", "metrics", "ann"));
    var files = Map.of("a.dump", "", "b.dump", "", "c.dump", "");
    Manifest manifest =
        Manifest.of(Instant.EPOCH, Duration.ZERO, databases, Map.of(), List.of(), List.of(), files);
    assertThat(manifest.coverage())
        .endsWith(
            "not saved  these logins on the server of a, b: metrics",
            "not saved  these logins on the server of c: ann");
  }
}
