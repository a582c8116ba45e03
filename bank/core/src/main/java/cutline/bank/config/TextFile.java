package cutline.bank.config;

import cutline.runtime.files.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads a user's UTF-8 file, and turns every failure into a message that names the file. */
public final class TextFile {

  private static final int MAX_BYTES = 1024 * 1024;

  private TextFile() {}

  /**
   * Reads a file of at most 1 MiB. For error messages, {@code content} describes what the file
   * should contain, as in "lines of the form NAME HOST PORT".
   */
  public static String read(Path file, String content) throws ConfigurationException {
    try {
      if (Files.isDirectory(file)) {
        throw new ConfigurationException(file + " is a directory, not a file");
      }
      byte[] bytes;
      try (InputStream in = Files.newInputStream(file)) {
        bytes = in.readNBytes(MAX_BYTES + 1);
      }
      if (bytes.length > MAX_BYTES) {
        throw new ConfigurationException(file + " is larger than 1 MiB");
      }
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (NoSuchFileException e) {
      throw new ConfigurationException(
          file + ": no such file (it should contain " + content + ")", e);
    } catch (FileSystemException e) {
      throw new ConfigurationException(FileErrors.text(e), e);
    } catch (CharacterCodingException e) {
      throw new ConfigurationException(file + " is not UTF-8 text; save it as UTF-8", e);
    } catch (IOException e) {
      throw new ConfigurationException(file + " cannot be read: " + e.getMessage(), e);
    }
  }
}
