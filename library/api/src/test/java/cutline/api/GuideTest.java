package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the program that docs/use/library.md begins with. */
class GuideTest {

  @Test
  void theFirstProgramPrintsWhatTheGuideSays(@TempDir Path directory) throws Exception {
    String guide = Files.readString(Path.of("../../docs/use/library.md"));
    Matcher blocks = Pattern.compile("(?s)```java\n(.*?)```.*?```\n(.*?)\n```").matcher(guide);
    assertThat(blocks.find()).isTrue();
    assertThat(blocks.group(1).lines()).hasSizeLessThanOrEqualTo(40);
    List<String> ports = Nodes.freePorts(2);
    Files.writeString(
        directory.resolve("Wallet.java"),
        blocks.group(1).replace(":7101", ":" + ports.get(0)).replace(":7102", ":" + ports.get(1)));
    Path output = directory.resolve("output");
    String java = System.getProperty("java.home") + "/bin/java";
    String classes = System.getProperty("java.class.path");
    Process program =
        new ProcessBuilder(java, "--source", "21", "-cp", classes, "Wallet.java")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      program.waitFor();
    } finally {
      program.destroyForcibly();
    }
    assertThat(output).content().contains(blocks.group(2));
  }
}
