package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.backup.dump.DumpDirectory;
import cutline.backup.model.BackupException;
import cutline.backup.postgres.PostgresTool;
import cutline.backup.postgres.Program;
import cutline.backup.postgres.Sql;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs {@code pg_restore} on chosen entries of a dump. */
record PgRestore(PostgresTool tool, DumpDirectory dump) {

  /** Every dump starts with this defense against overloaded functions (CVE-2018-1058). */
  private static final String EMPTY_SEARCH_PATH =
      "SELECT pg_catalog.set_config('search_path', '', false);";

  /** Longer than a script's header, and than its end after the {@code COMMIT}. */
  private static final int BLOCK_SIZE = 1 << 16;

  /** Loads the entries over several connections. If this fails, some of them stay. */
  void load(List<Contents> stages, int jobs)
      throws BackupException, IOException, InterruptedException {
    for (Contents stage : stages) {
      try (ListFile list = ListFile.of(stage)) {
        tool.run(
            "pg_restore",
            arguments(list, PostgresTool.CONNECT, "--exit-on-error", "--jobs=" + jobs));
      }
    }
  }

  /** Returns the script that creates the database itself. */
  String databaseScript(Contents contents)
      throws BackupException, IOException, InterruptedException {
    try (ListFile list = ListFile.of(contents.ofDatabase())) {
      return tool.run("pg_restore", arguments(list, "--create", "--no-comments", "--file=-"));
    }
  }

  /**
   * Writes a script for {@code psql} that loads the entries in a transaction, and leaves it open.
   */
  void writeScript(Contents contents, @Nullable String searchPath, OutputStream out)
      throws BackupException, IOException, InterruptedException {
    for (Contents stage : contents.stages()) {
      try (ListFile list = ListFile.of(stage);
          Program source =
              tool.start(
                  "pg_restore", arguments(list, "--single-transaction", "--verbose", "--file=-"))) {
        byte[] block = withSearchPath(source.output().readNBytes(BLOCK_SIZE), searchPath);
        byte[] next = source.output().readNBytes(BLOCK_SIZE);
        while (next.length == BLOCK_SIZE) {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          out.write(block);
          block = next;
          next = source.output().readNBytes(BLOCK_SIZE);
        }
        source.awaitSuccess();
        out.write(withoutCommit(characters(block) + characters(next)));
      }
    }
  }

  private static byte[] withSearchPath(byte[] start, @Nullable String searchPath) {
    if (searchPath == null) {
      return start;
    }
    String chosen =
        "SELECT pg_catalog.set_config('search_path', %s, false);"
            .formatted(Sql.literal(searchPath));
    return characters(start)
        .replaceFirst(
            Pattern.quote(EMPTY_SEARCH_PATH),
            Matcher.quoteReplacement(characters(chosen.getBytes(UTF_8))))
        .getBytes(ISO_8859_1);
  }

  /** The last {@code COMMIT} comes after all entries, so it can't be part of a name or a row. */
  private static byte[] withoutCommit(String end) throws IOException {
    String commit = "\nCOMMIT;";
    int index = end.lastIndexOf(commit);
    if (index < 0) {
      throw new IOException("pg_restore's script doesn't end with COMMIT");
    }
    return (end.substring(0, index) + end.substring(index + commit.length())).getBytes(ISO_8859_1);
  }

  /** Returns one character for each byte, because a script is in its database's encoding. */
  private static String characters(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private List<String> arguments(ListFile list, String... options) {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.add("--use-list=" + list.path());
    arguments.add(dump.path().toAbsolutePath().toString());
    return arguments;
  }

  /** A temporary file with the ids of some entries. */
  private record ListFile(Path path) implements Closeable {
    static ListFile of(Contents contents) throws IOException {
      List<String> ids = contents.entries().stream().map(entry -> entry.id() + ";").toList();
      return new ListFile(Files.write(Files.createTempFile("cutline", ".list"), ids));
    }

    @Override
    public void close() throws IOException {
      Files.delete(path);
    }
  }
}
