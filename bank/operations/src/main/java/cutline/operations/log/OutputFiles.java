package cutline.operations.log;

import cutline.bank.config.ConfigurationException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Creates the files and directories that a user has asked for, with a plain message if that fails.
 */
public final class OutputFiles {

  private OutputFiles() {}

  public static void directory(Path directory) throws ConfigurationException {
    try {
      Files.createDirectories(directory);
    } catch (FileAlreadyExistsException e) {
      throw new ConfigurationException(
          directory + " is a file, not a directory; choose another name", e);
    } catch (IOException e) {
      throw LogFile.failed(directory, e);
    }
  }

  public static void write(Path file, String text) throws ConfigurationException {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw LogFile.failed(file, e);
    }
  }
}
