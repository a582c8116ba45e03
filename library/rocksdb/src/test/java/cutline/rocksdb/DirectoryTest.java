package cutline.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import cutline.runtime.store.Batch;
import cutline.runtime.store.Store.StoreException;
import cutline.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryTest {

  @TempDir Path temp;

  private Path directory = Path.of("");

  @BeforeEach
  void name() {
    directory = temp.resolve("A");
  }

  private void commit(RocksDbStore store, String key) throws StoreException {
    Batch batch = new Batch();
    batch.put(key, key.getBytes(UTF_8));
    store.commit(batch);
  }

  private void create() throws StoreException {
    Opening.quietly(directory).close();
  }

  @Test
  void isCreatedWithItsParents() throws Exception {
    directory = temp.resolve("new/of/A");
    create();
    assertThat(directory.resolve("CUTLINE")).hasContent("cutline.store/2");
  }

  @Test
  void isAccessibleToItsOwnerOnly() throws Exception {
    create();
    assertThat(permissions(directory)).isEqualTo("rwx------");
    assertThat(Opening.of(directory).reports()).isEmpty();
  }

  @Test
  void losesTheAccessOfOtherUsers() throws Exception {
    create();
    Path file = directory.resolve("IDENTITY");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    assertThat(Opening.of(directory).reports())
        .singleElement()
        .asString()
        .startsWith("other users had access to " + directory + " (fixed now)");
    assertThat(permissions(directory)).isEqualTo("rwx------");
    assertThat(permissions(file)).isEqualTo("rw-------");
    assertThat(Opening.of(directory).reports()).isEmpty();
  }

  private static String permissions(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  @Test
  void mayBeEmptyOrBehindALink() throws Exception {
    Files.createDirectory(directory);
    Path link = Files.createSymbolicLink(temp.resolve("link"), directory);
    try (RocksDbStore store = Opening.quietly(link)) {
      commit(store, "key");
      assertThat(Opening.error(directory)).contains("is already in use by this process");
    }
    assertThat(Opening.of(directory).contents()).containsOnlyKeys("key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CUTLINE.lock", "CUTLINE.new", "CUTLINE", "MANIFEST-000001"})
  void mayBePartlyCreated(String lastMade) throws Exception {
    create();
    Map<String, byte[]> files = new TreeMap<>();
    files.put("CUTLINE.lock", new byte[0]);
    if (!lastMade.equals("CUTLINE.lock")) {
      files.put(
          lastMade.equals("CUTLINE.new") ? lastMade : "CUTLINE",
          "cutline.store/2\n".getBytes(UTF_8));
    }
    if (lastMade.equals("MANIFEST-000001")) {
      files.put(lastMade, new byte[10]);
    }
    Path copy = new Image(files).writeTo(temp.resolve("copy"));
    assertThat(Opening.of(copy).error()).isEmpty();
  }

  @Test
  void aFileIsRejected() throws Exception {
    Files.writeString(directory, "text");
    assertThat(Opening.error(directory))
        .isEqualTo(directory + " is not a directory; choose another name");
    assertThat(Opening.error(directory.resolve("B")))
        .startsWith("cannot open the store in " + directory.resolve("B") + ": ")
        .endsWith("Not a directory; choose another directory");
  }

  @Test
  void anotherProgramsDirectoryIsRejectedAndNotChanged() throws Exception {
    Files.createDirectory(directory);
    Files.writeString(directory.resolve("thesis.txt"), "text");
    assertThat(Opening.error(directory))
        .isEqualTo(
            directory
                + " contains thesis.txt and is not a Cutline store; choose an empty directory");
    assertThat(directory.toFile().list()).containsExactly("thesis.txt");
  }

  @Test
  void mayHaveTheLostAndFoundOfANewVolume() throws Exception {
    Files.createDirectories(directory.resolve("lost+found"));
    create();
    create();
  }

  /** The child commits until the volume is full. */
  @Test
  @Tag("long")
  void aVolumesRootKeepsItsModeAndGetsAPrivateDirectory() throws Exception {
    Prerequisite.program("unshare", "util-linux");
    Files.createDirectory(directory);
    String mount = "mount -t tmpfs -o size=1m,mode=2775 none A";
    assumeTrue(inNamespace(mount, List.of()).waitFor() == 0, "no file system can be mounted here");
    Process shell =
        inNamespace(
            mount + "; \"$@\" >/dev/null; stat -c '%n %a' A A/*; ls A/*/CURRENT",
            Child.command("until-full", directory, temp));
    assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8))
        .matches("A 2775\nA/CUTLINE.store 2?700\nA/CUTLINE.store/CURRENT\n");
  }

  private Process inNamespace(String script, List<String> arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("unshare", "-rm", "sh", "-ec", script, "sh"));
    command.addAll(arguments);
    return new ProcessBuilder(command).directory(temp.toFile()).start();
  }

  @Test
  void aCopyOfAVolumeOpensInAnOrdinaryDirectory() throws Exception {
    try (RocksDbStore store = Opening.quietly(directory.resolve("CUTLINE.store"))) {
      commit(store, "key");
    }
    assertThat(Opening.of(directory).contents()).containsOnlyKeys("key");
  }

  @Test
  void errorsAreOneLineEvenIfTheDirectoryNameIsNot() throws Exception {
    directory = temp.resolve("two\nlines");
    Files.writeString(directory, "text");
    assertThat(Opening.error(directory))
        .isEqualTo(temp.resolve("two lines") + " is not a directory; choose another name");
    Files.delete(directory);
    try (RocksDbStore _ = Opening.quietly(directory)) {
      assertThat(Opening.error(directory)).contains("two lines is already in use");
    }
    Files.delete(directory.resolve("CURRENT"));
    assertThat(Opening.error(directory)).contains("two lines/CURRENT is missing");
  }

  @Test
  void anotherFormatIsRejected() throws Exception {
    create();
    Files.writeString(directory.resolve("CUTLINE"), "cutline.store/12\n");
    assertThat(Opening.error(directory))
        .isEqualTo(
            directory
                + " was written by another version of Cutline (cutline.store/12); open it with that version");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "cutline.store/2", "cutline.store/\n", "cutline.store/0\n", "CUTLINE/1\n"})
  void anUnknownFormatIsRejected(String line) throws Exception {
    create();
    Files.writeString(directory.resolve("CUTLINE"), line);
    assertThat(Opening.error(directory))
        .startsWith(directory.resolve("CUTLINE") + " is not a valid format file");
  }

  @Test
  void canBeOpenedOnlyOnceInAProcess() throws Exception {
    RocksDbStore store = Opening.quietly(directory);
    String error =
        directory
            + " is already in use by this process; close that store first,"
            + " or choose another directory";
    assertThat(Opening.error(directory)).isEqualTo(error);
    assertThat(Opening.error(temp.resolve("./A/../A"))).contains("is already in use");
    commit(store, "key");
    store.close();
    create();
  }

  @Test
  void canBeOpenedByOnlyOneProcess() throws Exception {
    try (Child child = Child.start("committing", directory)) {
      assertThat(child.readLine()).isEqualTo("1");
      assertThat(Opening.error(directory))
          .isEqualTo(
              directory
                  + " is already in use by another process; stop that process first,"
                  + " or choose another directory");
    }
    assertThat(Opening.of(directory).contents()).isNotNull();
  }

  @Test
  void aFailedOpeningReleasesTheDirectory() throws Exception {
    create();
    Path current = directory.resolve("CURRENT");
    String line = Files.readString(current);
    Files.writeString(current, "nonsense");
    assertThat(Opening.error(directory)).contains("CURRENT is corrupt");
    assertThat(Opening.error(directory)).contains("CURRENT is corrupt");
    Files.writeString(current, line);
    create();
  }

  @Test
  void errorsFromRocksDbAreReportedInOneLine() throws Exception {
    create();
    Files.delete(directory.resolve("LOCK"));
    Files.createDirectory(directory.resolve("LOCK"));
    assertThat(Opening.error(directory)).startsWith("cannot open the store in " + directory + ": ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"---------", "r-xr-xr-x"})
  @Tag("long")
  void aDirectoryWithoutPermissionIsRejected(String permissions) throws Exception {
    Files.createDirectory(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(permissions));
    assumeFalse(Files.isWritable(directory), "this user can write anywhere");
    assertThat(Opening.error(directory)).endsWith("give this user read and write access");
  }

  @Test
  @Tag("long")
  void aReadOnlyDiskIsRejected() throws Exception {
    Optional<Path> disk = Optional.empty();
    for (String name : List.of("/sys", "/proc/sys", "/boot", "/usr")) {
      Path path = Path.of(name);
      if (Files.isDirectory(path) && Files.getFileStore(path).isReadOnly()) {
        disk = Optional.of(path);
      }
    }
    assumeTrue(disk.isPresent(), "no disk here is read-only");
    assertThat(Opening.error(disk.get().resolve("A")))
        .startsWith("cannot open the store in " + disk.get().resolve("A") + ": ")
        .endsWith("choose a directory on a writable disk");
  }

  @Test
  void aClosedStoreRejectsCallsAndCanBeClosedAgain() throws Exception {
    RocksDbStore store = Opening.quietly(directory);
    commit(store, "key");
    store.close();
    store.close();
    assertThatThrownBy(() -> commit(store, "late"))
        .isInstanceOf(StoreException.class)
        .hasMessage("the store in " + directory + " is closed");
    assertThatThrownBy(() -> store.scan("", (_, _) -> {}))
        .isInstanceOf(StoreException.class)
        .hasMessage("the store in " + directory + " is closed");
    assertThat(Opening.of(directory).contents()).containsOnlyKeys("key");
  }

  @Test
  void aVisitorMustNotCloseTheStore() throws Exception {
    try (RocksDbStore store = Opening.quietly(directory)) {
      commit(store, "key");
      Runnable close = store::close;
      assertThatThrownBy(() -> store.scan("", (_, _) -> close.run()))
          .isInstanceOf(IllegalStateException.class);
      commit(store, "next");
    }
  }

  @Test
  void aKeyWithInvalidUnicodeIsRejected() throws Exception {
    try (RocksDbStore store = Opening.quietly(directory)) {
      assertThatThrownBy(() -> commit(store, "half a pair \ud83d"))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("invalid Unicode in key ");
      commit(store, "key");
    }
    assertThat(Opening.of(directory).contents()).containsOnlyKeys("key");
  }

  @Test
  void aScanFailsIfItCannotReadEverything() throws Exception {
    for (int incarnation = 0; incarnation < 2; incarnation++) {
      try (RocksDbStore store = Opening.quietly(directory)) {
        for (int i = 0; i < 100; i++) {
          commit(
              store,
              "a key that is somewhat longer, incarnation %d, number %03d"
                  .formatted(incarnation, i));
        }
      }
    }
    try (RocksDbStore store = Opening.quietly(directory)) {
      garbleTables();
      assertThatThrownBy(() -> store.scan("", (_, _) -> {}))
          .isInstanceOf(StoreException.class)
          .hasMessageStartingWith("cannot read the store in " + directory + ": ");
    }
  }

  private void garbleTables() throws IOException {
    for (String table : Image.of(directory).names(".sst")) {
      byte[] bytes = Files.readAllBytes(directory.resolve(table));
      for (int position = 0; position < 100; position++) {
        bytes[position] ^= 1;
      }
      Files.write(directory.resolve(table), bytes);
    }
  }
}
