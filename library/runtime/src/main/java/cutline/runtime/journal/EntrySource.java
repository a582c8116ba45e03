package cutline.runtime.journal;

import cutline.runtime.wire.KeyedEntry;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The entries of an {@link Export}, which may not fit into the heap. They can be read repeatedly.
 */
public interface EntrySource {

  /** Has no entries. */
  EntrySource EMPTY = _ -> {};

  /** Passes on all entries, or throws an exception that says why they are unavailable. */
  void forEach(Consumer<KeyedEntry> visitor) throws IOException;
}
