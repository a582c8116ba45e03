package cutline.backup.files;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Receives what is copied while a cut is searched. A check uses one that keeps nothing. */
public final class Spool {

  public static final Spool NOWHERE = new Spool(null);

  private static final int BUFFER_SIZE = 1 << 16;

  private final @Nullable BackupFiles files;

  private Spool(@Nullable BackupFiles files) {
    this.files = files;
  }

  public static Spool in(BackupFiles files) {
    return new Spool(files);
  }

  /** Adds a member to a gzipped file. A reader sees all members as one stream. */
  public OutputStream append(String name) throws IOException {
    if (files == null) {
      return OutputStream.nullOutputStream();
    }
    OutputStream file = new BufferedOutputStream(open(files.file(name)));
    return new BufferedOutputStream(new GZIPOutputStream(file, BUFFER_SIZE), BUFFER_SIZE);
  }

  /** Moves the content of a file, if it exists, to the end of another. */
  public void move(String from, String to) throws IOException {
    if (files != null && Files.exists(files.file(from))) {
      try (OutputStream out = open(files.file(to))) {
        Files.copy(files.file(from), out);
      }
      delete(from);
    }
  }

  public long size(String name) {
    return files == null ? 0 : BackupFiles.size(files.file(name));
  }

  public void truncate(String name, long size) throws IOException {
    if (files != null) {
      try (FileChannel file = FileChannel.open(files.file(name), StandardOpenOption.WRITE)) {
        file.truncate(size);
      }
    }
  }

  public void delete(String name) throws IOException {
    if (files != null) {
      Files.deleteIfExists(files.file(name));
    }
  }

  private static OutputStream open(Path file) throws IOException {
    return Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }
}
