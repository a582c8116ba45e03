package cutline.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserKeyTest {

  @TempDir private Path temporary;

  public static void main(String[] arguments) throws Exception {
    var _ = Objects.requireNonNull(UserKey.ofThisUser()).sign(new byte[0]);
  }

  /** In a ZIP file, as on an SMB share, a new file gets the permissions of the mount. */
  @ParameterizedTest
  @CsvSource({"rwxr-x---, false", "rwxrwxrwx, true"})
  void aDefaultKeyThatCannotBeMadePrivateIsNotUsed(String permissions, boolean exists)
      throws Exception {
    Map<String, String> mount =
        Map.of(
            "create",
            "true",
            "enablePosixFileAttributes",
            "true",
            "defaultPermissions",
            permissions);
    try (FileSystem share = FileSystems.newFileSystem(temporary.resolve("home.zip"), mount)) {
      if (exists) {
        Files.createFile(Files.createDirectory(share.getPath("/.cutline")).resolve("key"));
      }
      assertThat(UserKey.ofHome(share.getPath("/")).file())
          .isEqualTo(PrivateFiles.temporary("cutline-").resolve("key"));
    }
  }

  @Test
  void aDefaultKeyThatTheUserCanMakePrivateStaysInUse() throws Exception {
    var _ = UserKey.ofHome(temporary).sign(new byte[0]);
    Files.setPosixFilePermissions(
        temporary.resolve(".cutline/key"), PosixFilePermissions.fromString("rw-r--r--"));
    assertThatThrownBy(() -> UserKey.ofHome(temporary).sign(new byte[0]))
        .hasMessageContaining("chmod 600");
  }

  @Test
  void aUserWithoutANameOrAHomeKeepsTheKeyInTheTemporaryDirectory() throws Exception {
    ProcessBuilder child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Duser.name=?",
                "-Duser.home=?",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                System.getProperty("java.class.path"),
                UserKeyTest.class.getName())
            .directory(temporary.toFile())
            .redirectErrorStream(true);
    child.environment().remove("CUTLINE_KEY");
    assertThat(child.start().getInputStream()).hasContent("");
    assertThat(temporary.resolve("cutline-" + Files.getOwner(temporary).getName()).resolve("key"))
        .hasSize(UserKey.SIGNATURE);
  }
}
