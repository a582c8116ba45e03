package cutline.servers;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.tukaani.xz.XZInputStream;

/** PostgreSQL from a jar. It has the server, but no client programs such as {@code pg_dump}. */
final class EmbeddedPostgres {

  /** {@code shell} deletes the programs when this process ends. */
  private record Unpacked(Path programs, ServerShell shell) {}

  private static @Nullable Unpacked unpacked;

  private EmbeddedPostgres() {}

  /** Returns the directory of the programs. The first call unpacks them. */
  static synchronized Path programs(String classPath) throws IOException {
    if (unpacked == null) {
      Path directory = Files.createTempDirectory("cutline-programs");
      // PostgreSQL may run as a different user, who needs access to the programs.
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
      ServerShell shell = new ServerShell(directory, List.of(), "true");
      extract(classPath, directory.resolve("programs.tar"));
      shell.run("umask 022 && tar -xf programs.tar && rm programs.tar");
      unpacked = new Unpacked(directory.resolve("bin"), shell);
    }
    return unpacked.programs();
  }

  private static void extract(String classPath, Path tar) throws IOException {
    for (String path : classPath.split(File.pathSeparator, -1)) {
      if (!Files.isRegularFile(Path.of(path))) {
        continue;
      }
      try (ZipFile jar = new ZipFile(path)) {
        Optional<? extends ZipEntry> entry =
            jar.stream().filter(each -> each.getName().endsWith(".txz")).findFirst();
        if (entry.isPresent()) {
          try (InputStream programs = new XZInputStream(jar.getInputStream(entry.get()))) {
            Files.copy(programs, tar);
          }
          return;
        }
      }
    }
    throw new IOException("PostgreSQL is missing: install the Debian package postgresql");
  }
}
