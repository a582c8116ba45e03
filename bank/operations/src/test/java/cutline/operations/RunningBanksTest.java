package cutline.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import cutline.bank.config.BankAddress;
import cutline.bank.config.Member;
import cutline.core.ChannelOrder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RunningBanksTest {

  private static final long PID = ProcessHandle.current().pid();
  private static final BankAddress BANK =
      new BankAddress(
          "f00d",
          4_000,
          List.of(new Member("A", "127.0.0.1", 9_091), new Member("B", "::1", 9_092)),
          ChannelOrder.NON_FIFO);

  /** The id of another running process, for which the tests create files. */
  private static final long OTHER_PID =
      ProcessHandle.current().parent().map(ProcessHandle::pid).orElse(1L);

  @TempDir private Path directory;

  private RunningBanks banks() {
    return new RunningBanks(directory);
  }

  private Path write(long pid, String... lines) throws IOException {
    Path process = Files.createDirectories(directory.resolve("" + pid));
    Files.write(process.resolve("bank"), List.of(lines));
    return process;
  }

  private static long noProcess() throws Exception {
    Process process = new ProcessBuilder("true").start();
    process.waitFor();
    return process.pid();
  }

  @Test
  void findsABankUntilItIsRemoved() throws Exception {
    Path deep = directory.resolve("a").resolve("b");
    RunningBanks banks = new RunningBanks(deep);
    assertThat(banks.list()).isEmpty();
    banks.add(new BankAddress("beef", 1, BANK.members(), BANK.order()));
    banks.add(BANK);
    assertThat(banks.list()).containsExactly(new RunningBanks.Running(PID, BANK));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(deep)))
        .isEqualTo("rwx------");
    banks.remove();
    assertThat(banks.list()).isEmpty();
    assertThat(deep).isEmptyDirectory();
  }

  @Test
  void listsABankOnceHoweverManyProcessesRegisterIt() throws Exception {
    banks().add(BANK);
    write(OTHER_PID, "f00d 4000 udp", "A 127.0.0.1 9091", "B ::1 9092");
    assertThat(banks().list()).extracting(RunningBanks.Running::bank).containsExactly(BANK);
  }

  /**
   * A bank of clients keeps its id when its members' addresses change, so banks with the same id
   * can have different addresses.
   */
  @Test
  void distinguishesBanksWithTheSameId() throws Exception {
    banks().add(BANK);
    write(OTHER_PID, "f00d 4000 tcp", "A elsewhere 1");
    assertThat(banks().list()).hasSize(2);
  }

  @Test
  void deletesOnlyTheDataOfProcessesThatHaveEnded() throws Exception {
    Path dead = write(noProcess(), "x 1 tcp", "A h 1");
    Path elsewhere = Files.createFile(Files.createDirectory(directory.resolve("x")).resolve("y"));
    Files.createSymbolicLink(dead.resolve("link"), elsewhere.getParent());
    Path other = Files.createDirectory(directory.resolve("" + OTHER_PID));
    Path data = banks().newData();
    assertThat(data).isEmptyDirectory().hasParent(directory.resolve("" + PID));
    assertThat(dead).doesNotExist();
    assertThat(elsewhere).exists();
    assertThat(other).exists();
    // A bank that is no longer listed may still be running, so its data must stay.
    banks().remove();
    assertThat(data).exists();
  }

  /**
   * Process ids are reused: if nobody holds the lock, the process with this id is not the one that
   * created the directory.
   */
  @Test
  void ignoresADirectoryThatItsProcessHasNotLocked() throws Exception {
    Path process = write(OTHER_PID, "x 1 tcp", "A h 1");
    assertThat(banks().list()).hasSize(1);
    Files.createFile(process.resolve("lock"));
    assertThat(banks().list()).isEmpty();
    assertThat(process).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "x", "x 1 pigeons\nA h 1", "x 1 tcp", "x 1 tcp\nA h", "x -1 tcp\nA h 1"})
  void ignoresInvalidEntries(String text) throws Exception {
    write(OTHER_PID, text.split("\n", -1));
    banks().add(BANK);
    assertThat(banks().list()).extracting(RunningBanks.Running::bank).containsExactly(BANK);
  }

  private void assertRefused(Path refused, String why) throws IOException {
    RunningBanks banks = new RunningBanks(refused);
    assertThatThrownBy(() -> banks.add(BANK))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(why);
    assertThat(banks.list()).isEmpty();
    // Even if the directory is refused, temporary banks must work, so they keep their data
    // elsewhere.
    Path data = banks.newData();
    assertThat(data).isEmptyDirectory();
    assertThat(data.startsWith(refused)).isFalse();
    Files.delete(data);
  }

  @Test
  void refusesALinkOrAFile() throws Exception {
    assertRefused(
        Files.createSymbolicLink(directory.resolve("link"), directory), "is not a directory");
    assertRefused(Files.createFile(directory.resolve("file")), "is not a directory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rwxrwx---", "rwx----w-"})
  void refusesADirectoryThatOthersCanWriteTo(String permissions) throws Exception {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(permissions));
    assertRefused(directory, "is writable by other users");
  }

  @Test
  @Tag("root")
  @Tag("long")
  void refusesADirectoryOfAnotherUser() throws Exception {
    Path theirs = Files.createDirectory(directory.resolve("theirs"));
    assumeTrue("root".equals(System.getProperty("user.name")), "only root gives a directory away");
    Files.setOwner(
        theirs,
        theirs.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
    assertRefused(theirs, "belongs to nobody");
  }
}
