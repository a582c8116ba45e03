package cutline.api.internal;

import cutline.api.Codec;
import cutline.core.ChannelOrder;
import cutline.runtime.SystemName;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.store.Store;
import cutline.runtime.wire.ProcessPart;
import cutline.runtime.wire.SnapshotFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The saved snapshot that a new system starts from. The system's name includes a digest of the
 * snapshot. Processes with a different origin therefore belong to a different system, and refuse
 * each other's connections and directories.
 */
public final class Origin {

  private Origin() {}

  /**
   * Fills the store of the process {@code name} from a file if it is new. Otherwise, checks that
   * its system has started from that file.
   */
  public static void applyOnce(
      Path file,
      Codec<?, ?> codec,
      String system,
      String name,
      SortedSet<String> members,
      Store store)
      throws IOException, Store.StoreException {
    StoredProcess.reserve(store); // Reading the file may fail, or be interrupted.
    SnapshotFile content = SnapshotFiles.read(file);
    SnapshotContent.decode(file, content, codec); // Fails if the codec can't read it.
    requireAll(file, content, members);
    Optional<ProcessPart> part =
        content.getPartsList().stream().filter(each -> each.getProcess().equals(name)).findFirst();
    List<String> inFile =
        content.getPartsList().stream().map(ProcessPart::getProcess).sorted().toList();
    String full = SystemName.of(system, origin(content, inFile));
    String stored = StoredProcess.systemOf(store).orElse(null);
    if (stored == null) {
      ProcessPart own = part.orElse(ProcessPart.newBuilder().setProcess(name).build());
      StoredProcess.create(store, full, ChannelOrder.FIFO, own, JournalSections.read(file, own));
      return;
    }
    // Existing stores may have a digest of all initial members, which a process that has joined
    // doesn't know.
    boolean isSame =
        part.isEmpty()
            ? stored.startsWith(SystemName.of(system, content.getSnapshot() + " ("))
            : stored.equals(full)
                || stored.equals(
                    SystemName.of(system, origin(content, StoredProcess.initialMembers(store))));
    if (!isSame) {
      throw new Store.StoreException(
          ("it belongs to the system '%s', but with %s, the system is '%s': use a"
                  + " new store, or leave out the snapshot to resume the existing system")
              .formatted(stored, file, full));
    }
  }

  private static String origin(SnapshotFile content, Collection<String> processes) {
    byte[] names = String.join("\n", processes).getBytes(StandardCharsets.UTF_8);
    String digest = HexFormat.of().formatHex(SnapshotFiles.digest(content, names), 0, 8);
    return "%s (%s)".formatted(content.getSnapshot(), digest);
  }

  private static void requireAll(Path file, SnapshotFile content, SortedSet<String> members)
      throws IOException {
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
  }
}
