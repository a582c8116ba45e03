package cutline.backup.concurrent;

import cutline.backup.model.BackupException;
import java.io.IOException;
import java.util.Set;

/**
 * Something that is read once, strictly between the two readings of every {@link Source}. If those
 * agree, no source has moved during this reading.
 */
public interface MiddleReading {

  /** Returns the reasons why this reading can't be used; empty if it can. */
  Set<String> read() throws BackupException, IOException, InterruptedException;
}
