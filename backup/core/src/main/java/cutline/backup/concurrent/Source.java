package cutline.backup.concurrent;

import cutline.backup.model.BackupException;
import java.io.IOException;
import java.util.Set;

/** Something whose position only moves forward. A double collect reads it twice. */
public interface Source {
  void read() throws BackupException, IOException, InterruptedException;

  /** Returns what has moved since {@link #read}, such as "topic orders got new records". */
  Set<String> readAgain() throws BackupException, InterruptedException;
}
