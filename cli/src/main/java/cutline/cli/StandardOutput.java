package cutline.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;

final class StandardOutput extends OutputStream {

  /**
   * The error messages of Unix and Windows if the program that reads the output has ended, as in
   * {@code cutline check LOG | head}. This error is normal, so it isn't reported.
   */
  private static final List<String> READER_GONE =
      List.of("Broken pipe", "The pipe is being closed", "The pipe has been ended");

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

  @Nullable String failure() {
    return failure == null || READER_GONE.contains(failure) ? null : failure;
  }
}
