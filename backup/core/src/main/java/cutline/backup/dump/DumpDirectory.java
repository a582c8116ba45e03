package cutline.backup.dump;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.postgres.ExtensionMember;
import cutline.backup.postgres.Inventory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPInputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** A dump in {@code pg_dump}'s directory format, with a few files of our own. */
public record DumpDirectory(Path path) {

  private static final String INVENTORY = "inventory.json";
  private static final String EXTENSIONS = "extensions.json";

  void write(Inventory inventory, List<ExtensionMember> members) throws IOException {
    Files.write(path.resolve(INVENTORY), JsonMapper.shared().writeValueAsBytes(inventory));
    if (!members.isEmpty()) {
      Files.write(path.resolve(EXTENSIONS), JsonMapper.shared().writeValueAsBytes(members));
    }
  }

  public Inventory inventory() throws IOException {
    return read(INVENTORY, Inventory.class);
  }

  public List<ExtensionMember> extensionMembers() throws IOException {
    return Files.exists(path.resolve(EXTENSIONS))
        ? List.of(read(EXTENSIONS, ExtensionMember[].class))
        : List.of();
  }

  private <T> T read(String file, Class<T> type) throws IOException {
    try (InputStream in = Files.newInputStream(path.resolve(file))) {
      return JsonMapper.shared().readValue(in, type);
    } catch (JacksonException e) {
      throw new IOException(path.resolve(file) + " is invalid", e);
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
