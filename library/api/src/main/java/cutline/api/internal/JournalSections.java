package cutline.api.internal;

import cutline.runtime.journal.EntrySource;
import cutline.runtime.wire.JournalSection;
import cutline.runtime.wire.KeyedEntry;
import cutline.runtime.wire.ProcessPart;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** Streams a process's journal to and from its section of a saved snapshot. */
final class JournalSections {

  private JournalSections() {}

  /** Appends a section to a file, in slices of this size, and returns where it is. */
  static JournalSection write(RandomAccessFile file, EntrySource journal, int sliceBytes)
      throws IOException {
    JournalSection.Builder section = JournalSection.newBuilder().setOffset(file.getFilePointer());
    var checked = new CheckedOutputStream(new FileOutputStream(file.getFD()), new CRC32C());
    var slices = new BufferedOutputStream(checked, sliceBytes);
    try {
      journal.forEach(entry -> {
        try {
          entry.writeDelimitedTo(slices);
          section.setEntries(section.getEntries() + 1);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    slices.flush();
    return section.setChecksum((int) checked.getChecksum().getValue()).build();
  }

  /** Returns a part's journal. Damage is noticed only after the last entry has been passed on. */
  static EntrySource read(Path file, ProcessPart part) {
    JournalSection section = part.getJournal();
    return visitor -> {
      try (InputStream in = open(file)) {
        in.skipNBytes(section.getOffset());
        var checked = new CheckedInputStream(new BufferedInputStream(in), new CRC32C());
        for (long left = section.getEntries(); left > 0; left--) {
          visitor.accept(next(file, checked));
        }
        if ((int) checked.getChecksum().getValue() != section.getChecksum()) {
          throw damaged(file, null);
        }
      }
    };
  }

  private static InputStream open(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      throw new IOException(
          "the replies of this snapshot are in %s, which is gone".formatted(file));
    }
    return Files.newInputStream(file);
  }

  private static KeyedEntry next(Path file, InputStream in) throws IOException {
    KeyedEntry entry;
    try {
      entry = KeyedEntry.parseDelimitedFrom(in);
    } catch (IOException e) {
      throw damaged(file, e);
    }
    if (entry == null) {
      throw damaged(file, null);
    }
    return entry;
  }

  private static IOException damaged(Path file, @Nullable IOException cause) {
    return new IOException(
        file + " is damaged, or has been replaced: use another copy of the snapshot", cause);
  }
}
