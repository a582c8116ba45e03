package cutline.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserKeyTest {

  @TempDir private Path temporary;

  public static void main(String[] arguments) throws Exception {
    var _ = Objects.requireNonNull(UserKey.ofThisUser()).sign(new byte[0]);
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
