package cutline.runtime.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Makes changes to directories durable. */
public final class Directories {

  private Directories() {}

  /**
   * Writes the directory's entries to disk, so that new and renamed files survive a power failure.
   * Does nothing on Windows, where Java can't open a directory.
   */
  public static void sync(Path directory) throws IOException {
    if (PrivateFiles.isPosix(directory)) {
      try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
        channel.force(true);
      }
    }
  }
}
