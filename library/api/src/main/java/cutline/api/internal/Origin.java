package cutline.api.internal;

import cutline.api.Codec;
import cutline.core.ChannelOrder;
import cutline.runtime.Store;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.wire.ProcessPart;
import cutline.runtime.wire.SnapshotFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;

/**
 * The saved snapshot that a new system starts from. The system's name includes a digest of the
 * snapshot and the members. Processes with a different origin therefore belong to a different
 * system, and refuse each other's connections and directories.
 *
 * @param part the part of the snapshot that this process starts with
 */
public record Origin(Path file, String system, ProcessPart part) {

  private static final String FROM = " from snapshot ";

  /** Reads the origin of the process {@code name}, or throws an exception that says why not. */
  public static Origin read(
      Path file, Codec<?, ?> codec, String system, String name, SortedSet<String> members)
      throws IOException {
    SnapshotFile content = SnapshotFiles.read(file);
    SnapshotContent.decode(file, content, codec); // Fails if the codec can't read it.
    List<String> gone =
        content.getPartsList().stream()
            .map(ProcessPart::getProcess)
            .filter(each -> !members.contains(each))
            .toList();
    if (!gone.isEmpty()) {
      throw new IOException(
          ("%s contains the state of %s, which would be lost: add it to the peers, or hand it to"
                  + " another process with GlobalSnapshot.without")
              .formatted(file, String.join(", ", gone)));
    }
    byte[] names = String.join("\n", members).getBytes(StandardCharsets.UTF_8);
    String digest = HexFormat.of().formatHex(SnapshotFiles.digest(content, names), 0, 8);
    return new Origin(
        file,
        "%s%s%s (%s)".formatted(system, FROM, content.getSnapshot(), digest),
        content.getPartsList().stream()
            .filter(part -> part.getProcess().equals(name))
            .findFirst()
            .orElse(ProcessPart.newBuilder().setProcess(name).build()));
  }

  /** Fills the store if it is new, and returns the full name of the system. */
  public String applyOnce(Store store) throws Store.StoreException {
    String stored = StoredProcess.systemOf(store).orElse(null);
    if (stored == null) {
      StoredProcess.create(store, system, ChannelOrder.FIFO, part);
    } else if (!stored.equals(system)) {
      throw new Store.StoreException(
          ("it belongs to the system '%s', but with %s and these peers, the system is '%s': use a"
                  + " new store, or leave out the snapshot to resume the existing system")
              .formatted(stored, file, system));
    }
    return system;
  }

  /** Returns the full name of the system, including the origin that the store remembers. */
  public static String resume(Store store, String system) throws Store.StoreException {
    return StoredProcess.systemOf(store)
        .filter(all -> all.startsWith(system + FROM))
        .orElse(system);
  }
}
