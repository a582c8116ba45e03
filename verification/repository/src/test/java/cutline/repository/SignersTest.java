package cutline.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.backup.files.SigningKey;
import cutline.runtime.files.UserKey;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bank and the backups share a key file, but no code. */
class SignersTest {
  private static final String JSON = "{\"name\":\"Zoë\"}";

  private final Path file;
  private final UserKey bank;
  private final SigningKey backups;

  SignersTest(@TempDir Path directory) {
    file = directory.resolve("new/key");
    bank = new UserKey(file);
    backups = new SigningKey(file, true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothSignAlikeWhicheverCreatesTheKey(boolean backupsAreFirst) throws Exception {
    if (backupsAreFirst) {
      backups.prepare(_ -> {});
    }
    String open = JSON.substring(0, JSON.length() - 1);
    String hmac = HexFormat.of().formatHex(bank.sign(open.getBytes(UTF_8)));
    String signed = open + ",\"hmac\":\"" + hmac + "\"}";
    String forged = signed.replace("Zoë", "Eve");

    assertThat(backups.sign(JSON)).isEqualTo(signed);
    assertThat(backups.hasSigned(signed)).isTrue();
    assertThat(backups.hasSigned(forged)).isFalse();
    assertThat(file.resolveSibling("").toFile().list()).containsExactly("key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rw----r--", "rw-----w-", "rw--w----"})
  void bothRefuseAnExposedKey(String permissions) throws Exception {
    backups.prepare(_ -> {});
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));

    assertThatThrownBy(() -> bank.sign(new byte[0])).hasMessageContaining("chmod 600");
    assertThatThrownBy(() -> backups.sign(JSON)).hasMessageContaining("chmod 600");
  }

  @Test
  void onlyBackupsAcceptAKeyThatKubernetesHasMounted() throws Exception {
    backups.prepare(_ -> {});
    String signed = backups.sign(JSON);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));

    assertThat(backups.hasSigned(signed)).isTrue();
    assertThatThrownBy(() -> bank.sign(new byte[0])).hasMessageContaining("chmod 600");
    assertThatThrownBy(() -> new SigningKey(file, false).sign(JSON))
        .hasMessageContaining("set CUTLINE_KEY");
  }

  /** In a ZIP file, as on an SMB share, a new file gets the permissions of the mount. */
  @Test
  void backupsCreateNoDefaultKeyThatCannotBeMadePrivate(@TempDir Path directory) throws Exception {
    Map<String, String> mount =
        Map.of(
            "create",
            "true",
            "enablePosixFileAttributes",
            "true",
            "defaultPermissions",
            "rwxr-x---");
    try (FileSystem share = FileSystems.newFileSystem(directory.resolve("home.zip"), mount)) {
      SigningKey key = new SigningKey(share.getPath("/.cutline/key"), false);
      assertThatThrownBy(() -> key.prepare(_ -> {})).hasMessageContaining("set CUTLINE_KEY");
      assertThat(share.getPath("/.cutline")).isEmptyDirectory();
    }
  }
}
