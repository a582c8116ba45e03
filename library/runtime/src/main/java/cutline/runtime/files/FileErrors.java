package cutline.runtime.files;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Describes failed file operations for users. The JDK's messages often have only the file's name.
 */
public final class FileErrors {

  private FileErrors() {}

  /** Returns the file, if the exception names it, and the reason. */
  public static String text(IOException e) {
    return switch (e) {
      case NotDirectoryException file -> file.getFile() + " is not a directory";
      case FileAlreadyExistsException file -> file.getFile() + " is not a directory";
      case FileSystemException other -> other.getFile() + ": " + reason(e);
      default -> reason(e);
    };
  }

  /** Returns why a file can't be created or written, without its name. */
  public static String whyNotWritten(IOException e) {
    return e instanceof NoSuchFileException ? "its directory doesn't exist" : reason(e);
  }

  private static String reason(IOException e) {
    return switch (e) {
      case NoSuchFileException _ -> "no such file";
      case AccessDeniedException _ -> "permission denied";

      case FileSystemException other when other.getReason() != null -> other.getReason();
      default -> String.valueOf(e.getMessage());
    };
  }
}
