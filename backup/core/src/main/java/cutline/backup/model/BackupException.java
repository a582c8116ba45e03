package cutline.backup.model;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import org.jspecify.annotations.Nullable;

/** Thrown if a backup can't be taken, read or restored. The message says why, and what to do. */
public final class BackupException extends Exception {

  private static final long serialVersionUID = 1L;

  /** The cause of a failure. */
  public enum Kind {
    /** The application didn't hold still within the timeout. */
    BUSY,
    /** A schema or a topic changed during the backup. Another attempt may succeed. */
    CHANGED,
    /** The backup is damaged or not signed. */
    DAMAGED,
    /** A server can't be reached, or has reported an error. */
    SERVER,
    /** The configuration, a right, a directory or a target has to be corrected first. */
    REFUSED
  }

  /** The cause of this failure. */
  private final Kind kind;

  public BackupException(Kind kind, String message) {
    this(kind, message, null);
  }

  public BackupException(Kind kind, String message, @Nullable Throwable cause) {
    super(message.replaceAll("\\s*\\R\\s*", " "), cause);
    this.kind = kind;
  }

  public static BackupException refused(String message) {
    return new BackupException(Kind.REFUSED, message);
  }

  /** Adds the reason for a file error to {@code what}, such as "x can't be read". */
  public static BackupException ofFile(String what, IOException e) {
    String reason =
        switch (e) {
          case AccessDeniedException denied -> "permission denied for " + denied.getFile();
          case NotDirectoryException _ -> "it is a file";
          case NoSuchFileException _ -> "no such file";
          case FileAlreadyExistsException exists -> exists.getFile() + " is a file";
          case FileSystemException failed when failed.getReason() != null -> failed.getReason();
          default -> e.getMessage();
        };
    return new BackupException(Kind.REFUSED, what + ": " + reason, e);
  }

  /** {@return the cause of this failure} */
  public Kind kind() {
    return kind;
  }
}
