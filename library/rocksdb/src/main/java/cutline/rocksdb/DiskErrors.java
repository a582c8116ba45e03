package cutline.rocksdb;

import cutline.runtime.files.FileErrors;
import cutline.runtime.store.Store.StoreException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Turns disk errors into one-line messages that say what failed, where, and what to do. */
final class DiskErrors {

  /** What to do about an error, by a part of the operating system's message. */
  private static final Map<String, String> ADVICE = new LinkedHashMap<>();

  static {
    ADVICE.put("no space left", "free up space on that disk");
    ADVICE.put("quota exceeded", "free up space within the quota");
    ADVICE.put("file too large", "allow larger files");
    ADVICE.put("permission denied", "give this user read and write access");
    ADVICE.put("operation not permitted", "give this user read and write access");
    ADVICE.put("read-only file system", "choose a directory on a writable disk");
    ADVICE.put("not a directory", "choose another directory");
    ADVICE.put("too many open files", "allow this user more open files");
    ADVICE.put("resource temporarily unavailable", "stop the process that is using it");
  }

  private DiskErrors() {}

  static StoreException with(String what, Exception cause) {
    String reason = reason(cause);
    String advice =
        ADVICE.entrySet().stream()
            .filter(known -> reason.toLowerCase(Locale.ROOT).contains(known.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse("check the disk, and do not continue with an older copy of the data");
    return new StoreException(what + ": " + reason + "; " + advice, cause);
  }

  /** Returns whether the failure was caused by a full disk or an exhausted quota. */
  static boolean isFull(StoreException failure) {
    if (failure.getCause() instanceof RocksDBException e
        && e.getStatus() != null
        && e.getStatus().getSubCode() == Status.SubCode.NoSpace) {
      return true;
    }
    String reason = String.valueOf(failure.getCause()).toLowerCase(Locale.ROOT);
    return reason.contains("no space left") || reason.contains("quota exceeded");
  }

  /** Returns the refusal for a store whose files are damaged or missing. */
  static StoreException damaged(String what) {
    return new StoreException(
        what
            + ", so the store was not opened;"
            + " check the disk, and do not continue with an older copy of the data");
  }

  private static String reason(Exception cause) {
    return cause instanceof IOException failed
        ? FileErrors.text(failed)
        : String.valueOf(cause.getMessage());
  }
}
