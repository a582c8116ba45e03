package cutline.api;

import cutline.servers.PostgresCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Gives a test its own copy of the stores that an earlier release has written. */
final class Frozen {

  static final Path ALL = Path.of("src/test/frozen-data");

  private Frozen() {}

  /** Copies a system's directories, and returns {@code to}. */
  static Path copy(String system, Path to) throws IOException {
    Path from = ALL.resolve(system);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
    return to;
  }

  /** Loads a system's tables into the schema {@code public} of a new database. */
  static DataSource load(String system, PostgresCluster server) throws IOException, SQLException {
    server.create("shop");
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(server.jdbcUrl("shop", PostgresCluster.OWNER));
    try (Connection connection = source.getConnection()) {
      connection.createStatement().execute(Files.readString(ALL.resolve(system + "/database.sql")));
    }
    return source;
  }
}
