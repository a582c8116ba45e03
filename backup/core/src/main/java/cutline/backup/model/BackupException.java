package cutline.backup.model;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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
    /** The configuration, a privilege, a directory or a target has to be corrected first. */
    REFUSED
  }

  /** The cause of this failure. */
  private final Kind kind;

  /** Each failure, if this stands for several. */
  private final String[] reasons;

  /** The directory of the backup that was saved in spite of this failure, if any. */
  private transient @Nullable Path incompleteBackup;

  /**
   * Creates a failure.
   *
   * @param kind its cause
   * @param message what is wrong, and what to do
   */
  public BackupException(Kind kind, String message) {
    this(kind, message, null);
  }

  /**
   * Creates a failure that another has caused.
   *
   * @param kind its cause
   * @param message what is wrong, and what to do
   * @param cause the underlying error, if any
   */
  public BackupException(Kind kind, String message, @Nullable Throwable cause) {
    this(kind, List.of(oneLine(message)), cause);
  }

  private BackupException(Kind kind, List<String> reasons, @Nullable Throwable cause) {
    super(String.join("\n", reasons), cause);
    this.kind = kind;
    this.reasons = reasons.toArray(String[]::new);
  }

  /**
   * Throws several failures as one, which has the kind of the first.
   *
   * @param failures may be empty
   * @throws BackupException unless there are none
   */
  public static void throwAll(List<BackupException> failures) throws BackupException {
    if (!failures.isEmpty()) {
      throw combined(failures);
    }
  }

  /**
   * {@return the failure of a backup that was saved, but is incomplete}
   *
   * @param directory contains the backup's files
   * @param omissions what it lacks; at least one
   */
  public static BackupException incomplete(Path directory, List<BackupException> omissions) {
    BackupException failure = combined(omissions);
    failure.incompleteBackup = directory;
    return failure;
  }

  private static BackupException combined(List<BackupException> failures) {
    List<String> reasons =
        failures.stream().flatMap(each -> each.reasons().stream()).distinct().toList();
    return new BackupException(failures.getFirst().kind, reasons, failures.getFirst().getCause());
  }

  /**
   * {@return a failure of the kind {@link Kind#REFUSED}}
   *
   * @param message what is wrong, and what to do
   */
  public static BackupException refused(String message) {
    return new BackupException(Kind.REFUSED, message);
  }

  /**
   * {@return a failure of the kind {@link Kind#REFUSED}, whose one reason takes several lines}
   *
   * @param lines what is wrong, and then what to do, with each command on a line of its own
   */
  public static BackupException refusedInLines(List<String> lines) {
    String reason = lines.stream().map(BackupException::oneLine).collect(joining("\n"));
    return new BackupException(Kind.REFUSED, List.of(reason), null);
  }

  private static String oneLine(String text) {
    return text.replaceAll("\\s*\\R\\s*", " ");
  }

  /**
   * {@return a failure that explains a file error}
   *
   * @param what the start of the message, such as "x can't be read"
   * @param e the error
   */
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

  /** {@return the parts of the message, one for each thing that is wrong} */
  public List<String> reasons() {
    return List.of(reasons);
  }

  /** {@return the directory of the incomplete backup that was saved; empty if nothing was} */
  public Optional<Path> incompleteBackup() {
    return Optional.ofNullable(incompleteBackup);
  }
}
