package cutline.backupcli;

import cutline.backup.model.BackupException;

/** The exit codes that {@code docs/formats.md} promises. The bank uses the same numbers. */
final class ExitCode {

  static final int OK = 0;
  static final int INCONSISTENT = 1;
  static final int USAGE = 2;
  static final int INCOMPLETE = 3;
  static final int NETWORK = 4;
  static final int CONFIGURATION = 5;
  static final int BUG = 70;

  private ExitCode() {}

  static int of(BackupException e) {
    return switch (e.kind()) {
      case BUSY, CHANGED -> INCOMPLETE;
      case DAMAGED -> INCONSISTENT;
      case SERVER -> NETWORK;
      case REFUSED -> CONFIGURATION;
    };
  }
}
