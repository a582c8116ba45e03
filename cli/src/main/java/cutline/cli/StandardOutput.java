package cutline.cli;

import cutline.cli.command.Platform;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes to standard output and remembers why a write failed, which a {@code PrintStream} would
 * hide.
 */
final class StandardOutput extends OutputStream {

  /** On Windows, only the error message shows that the output is a pipe. */
  private static final List<String> WINDOWS_PIPE_ERRORS =
      List.of("The pipe is being closed", "The pipe has been ended");

  private final OutputStream out = new FileOutputStream(FileDescriptor.out);
  private volatile @Nullable String failure;

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) throws IOException {
    try {
      out.write(bytes, from, length);
    } catch (IOException e) {
      failure = String.valueOf(e.getMessage());
      throw e;
    }
  }

  /**
   * Ignores a pipe's failure: its reader may leave early, as in {@code cutline check LOG | head}.
   */
  @Nullable String failure() {
    return failure == null || isPipe() ? null : failure;
  }

  private boolean isPipe() {
    if (Platform.IS_WINDOWS) {
      return WINDOWS_PIPE_ERRORS.contains(failure);
    }
    try {
      int type = (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & 0xF000; // S_IFMT
      return type == 0x1000 || type == 0xC000; // S_IFIFO, or S_IFSOCK, which ksh uses for pipes
    } catch (IOException e) {
      return false;
    }
  }
}
