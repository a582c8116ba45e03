package cutline.backup.dump;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.postgres.Inventory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** A dump in {@code pg_dump}'s directory format, with two files of our own. */
public record DumpDirectory(Path path) {

  private static final String INVENTORY = "inventory.json";

  void write(Inventory inventory) throws IOException {
    Files.write(path.resolve(INVENTORY), JsonMapper.shared().writeValueAsBytes(inventory));
  }

  public Inventory inventory() throws IOException {
    try (InputStream in = Files.newInputStream(path.resolve(INVENTORY))) {
      return JsonMapper.shared().readValue(in, Inventory.class);
    } catch (JacksonException e) {
      throw new IOException(path.resolve(INVENTORY) + " is invalid", e);
    }
  }

  /** Returns the script that creates the excluded tables. It is missing if there are none. */
  public Path excludedTables() {
    return path.resolve("excluded.sql");
  }

  /** {@code pg_dump} creates this file after it has read the schema, and before it reads rows. */
  boolean hasSchema() {
    return Files.exists(path.resolve("toc.dat"));
  }

  /** Returns whether an entry of the kind {@code TABLE DATA} has any rows. */
  public boolean hasRows(int entry) throws IOException {
    Path plain = path.resolve(entry + ".dat"); // pg_dump can be built without zlib.
    try (InputStream in =
        Files.exists(plain)
            ? Files.newInputStream(plain)
            : new GZIPInputStream(Files.newInputStream(path.resolve(entry + ".dat.gz")))) {
      return !new String(in.readNBytes(3), UTF_8).equals("\\.\n");
    }
  }
}
