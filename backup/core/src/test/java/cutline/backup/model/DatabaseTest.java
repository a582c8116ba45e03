package cutline.backup.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver rejects the servers that libpq would reject with the same variables and files. */
class DatabaseTest {

  private static final String URL = "postgresql://db/shop";

  @Test
  void theUsersOwnFilesCount(@TempDir Path home) throws Exception {
    Map<String, String> environment = Map.of("HOME", home.toString());
    Path own = Files.createDirectory(home.resolve(".postgresql"));
    Path roots = Files.createFile(own.resolve("root.crt"));
    assertThat(Database.parse("a", URL, environment).settings())
        .containsEntry("sslmode", "verify-ca")
        .containsEntry("sslrootcert", roots.toString())
        .containsEntry("channelBinding", "require");
    assertThat(Database.parse("a", URL + "?sslmode=REQUIRE", environment).settings())
        .containsEntry("sslmode", "verify-ca");

    Files.createFile(own.resolve("root.crl"));
    assertThatThrownBy(() -> Database.parse("a", URL, environment))
        .hasMessageContaining("root.crl");
    Database.parse("a", URL + "?sslmode=disable", environment);
  }

  @Test
  void aVariableIsObeyedOrRefused() {
    assertThat(Database.parse("a", URL, Map.of("PGREQUIREAUTH", "scram-sha-256")).settings())
        .containsEntry("requireAuth", "scram-sha-256");
    Map.of("PGSSLCRL", "revoked", "PGSSLMINPROTOCOLVERSION", "tlsv1.3", "PGSERVICE", "shop")
        .forEach((variable, value) ->
            assertThatThrownBy(() -> Database.parse("a", URL, Map.of(variable, value)))
                .hasMessageContaining(variable));
  }
}
