package cutline.operations.member;

import cutline.bank.config.ConfigurationException;
import cutline.core.SnapshotId;
import cutline.rocksdb.RocksDbStore;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.node.StoredProcess;
import cutline.runtime.store.Store;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Restores a snapshot of a stopped bank, directly in the data directories of all its members. If
 * there is a {@code tag}, the snapshot must have it.
 */
public record OfflineRestore(SnapshotId snapshot, OptionalInt tag, List<Path> directories) {

  public static final class MissingMembersException extends Exception {
    MissingMembersException(Set<String> missing) {
      super("also name the directory of " + String.join(", ", missing));
    }
  }

  /** {@code repairs} receives a line for each problem that was found in a store and repaired. */
  public void run(Consumer<String> repairs) throws ConfigurationException, MissingMembersException {
    List<RocksDbStore> stores = new ArrayList<>();
    try {
      for (Path directory : directories) {
        if (!Files.isDirectory(directory)) {
          throw refuse(directory, "no such directory");
        }
        // Opening the store also locks it, which fails if the member is running.
        stores.add(RocksDbStore.open(directory, repairs));
      }
      List<StoredProcess> processes = requireAll(stores);
      long epoch = 1 + processes.stream().mapToLong(StoredProcess::epoch).max().orElseThrow();
      String attempt = "recovered.%016x".formatted(new SecureRandom().nextLong());
      for (int i = 0; i < stores.size(); i++) {
        String name = processes.get(i).name();
        long incarnation =
            processes.stream()
                .mapToLong(each -> each.incarnations().getOrDefault(name, 0L))
                .max()
                .orElse(0);
        StoredProcess.restore(stores.get(i), snapshot, epoch, attempt, incarnation);
      }
    } catch (Store.StoreException e) {
      throw new ConfigurationException(String.valueOf(e.getMessage()));
    } finally {
      stores.forEach(RocksDbStore::close);
    }
  }

  /**
   * Checks that the stores belong to all members of one bank, and that each member can restore the
   * snapshot.
   */
  private List<StoredProcess> requireAll(List<RocksDbStore> stores)
      throws ConfigurationException, MissingMembersException, Store.StoreException {
    List<StoredProcess> all = new ArrayList<>();
    StoredProcess first = StoredProcess.read(stores.getFirst());
    TreeSet<String> missing = new TreeSet<>(first.processes());
    for (int i = 0; i < stores.size(); i++) {
      Path directory = directories.get(i);
      StoredProcess process = StoredProcess.read(stores.get(i));
      if (!process.system().equals(first.system())) {
        throw refuse(directory, "it belongs to a different bank than " + directories.getFirst());
      }
      if (!missing.remove(process.name())) {
        throw refuse(
            directory, "this directory and an earlier one both belong to " + process.name());
      }
      if (!StoredProcess.canRestore(stores.get(i), snapshot)) {
        throw refuse(
            directory,
            ("%s can't restore snapshot %s: it didn't record that snapshot, or never learned that"
                    + " the snapshot is COMPLETE")
                .formatted(process.name(), snapshot));
      }
      int wanted = tag.orElse(StoredProcess.tag(stores.getFirst(), snapshot));
      if (StoredProcess.tag(stores.get(i), snapshot) != wanted) {
        throw refuse(
            directory,
            "its snapshot %s belongs to a different bank than %s"
                .formatted(snapshot, new TaggedId(wanted, snapshot)));
      }
      all.add(process);
    }
    if (!missing.isEmpty()) {
      throw new MissingMembersException(missing);
    }
    return all;
  }

  private static ConfigurationException refuse(Path directory, String reason) {
    return new ConfigurationException(directory + ": " + reason);
  }
}
