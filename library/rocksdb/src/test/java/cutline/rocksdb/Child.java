package cutline.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import cutline.runtime.contract.Contents;
import cutline.runtime.store.Batch;
import cutline.runtime.store.Store;
import cutline.runtime.store.Store.StoreException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a separate JVM, which commits batches and prints each batch's number once the batch is
 * durable.
 */
final class Child implements AutoCloseable {

  /** The number of keys that each batch adds permanently. */
  static final int KEYS = 5;

  private final Process process;
  private final BufferedReader out;

  private Child(Process process) {
    this.process = process;
    this.out = process.inputReader(UTF_8);
  }

  static Child start(String what, Path directory) throws IOException {
    return start(what, directory, Path.of(System.getProperty("java.io.tmpdir")));
  }

  static Child start(String what, Path directory, Path temporary) throws IOException {
    return new Child(
        new ProcessBuilder(command(what, directory, temporary))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start());
  }

  static List<String> command(String what, Path directory, Path temporary) {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return List.of(
        java,
        "--enable-native-access=ALL-UNNAMED",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-Djava.io.tmpdir=" + temporary,
        "-cp",
        System.getProperty("java.class.path"),
        Child.class.getName(),
        what,
        directory.toString());
  }

  @Nullable String readLine() throws IOException {
    return out.readLine();
  }

  long pid() {
    return process.pid();
  }

  void kill() {
    process.toHandle().destroyForcibly();
  }

  @Override
  public void close() {
    kill();
    process.onExit().orTimeout(30, TimeUnit.SECONDS).join();
  }

  static String key(long number, int part) {
    return "key %d of %06d".formatted(part, number);
  }

  /**
   * Adds a large value to each batch and deletes the previous batch's value, so that RocksDB often
   * replaces its files.
   */
  private static void commit(Store store, long number) throws StoreException {
    Batch batch = new Batch();
    batch.deletePrefix("passing ");
    batch.put("last", ("" + number).getBytes(UTF_8));
    for (int part = 0; part < KEYS; part++) {
      batch.put(key(number, part), ("" + number).getBytes(UTF_8));
    }
    batch.put("passing " + number, new byte[20_000]);
    store.commit(batch);
  }

  /**
   * Commits batches until the process is killed or a commit fails. The numbers continue from the
   * last batch in the store.
   */
  @SuppressWarnings("SystemOut")
  public static void main(String[] args) throws StoreException {
    boolean untilFull = args[0].equals("until-full");
    try (RocksDbStore store = RocksDbStore.open(Path.of(args[1]), _ -> {})) {
      String last = Contents.of(store, "last").getOrDefault("last", "0");
      for (long number = Long.parseLong(last) + 1; ; number++) {
        try {
          commit(store, number);
        } catch (StoreException e) {
          if (!untilFull) {
            throw e;
          }
          System.out.println(e.getMessage());
          System.out.println(error(() -> commit(store, 1)));
          System.out.println(error(() -> store.scan("", (_, _) -> {})));
          return;
        }
        System.out.println(number);
      }
    }
  }

  private interface Attempt {
    void run() throws StoreException;
  }

  private static String error(Attempt attempt) {
    try {
      attempt.run();
      return "it succeeded";
    } catch (StoreException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
