package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the Java code in the library's pages in docs/use. */
class GuideTest {

  private static final Path TUTORIAL = Path.of("../../docs/use/library.md");
  private static final Path CHANGING = TUTORIAL.resolveSibling("changing.md");
  private static final Path FAILOVER = TUTORIAL.resolveSibling("failover.md");
  private static final Path REFERENCE = TUTORIAL.resolveSibling("library-reference.md");

  @ParameterizedTest
  @CsvSource({"library.md, 40", "requests.md, 50"})
  @Tag("long")
  void theFirstProgramPrintsWhatTheGuideSays(String page, int maxLines, @TempDir Path directory)
      throws Exception {
    String guide = Files.readString(TUTORIAL.resolveSibling(page));
    Matcher blocks = Pattern.compile("(?s)```java\n(.*?)```.*?```\n(.*?)\n```").matcher(guide);
    assertThat(blocks.find()).isTrue();
    assertThat(blocks.group(1).lines()).hasSizeLessThanOrEqualTo(maxLines);
    List<String> ports = Nodes.freePorts(2);
    Files.writeString(
        directory.resolve("Program.java"),
        blocks.group(1).replace("7101", ports.get(0)).replace("7102", ports.get(1)));
    Path output = directory.resolve("output");
    String java = System.getProperty("java.home") + "/bin/java";
    String classes = System.getProperty("java.class.path");
    Process program =
        new ProcessBuilder(java, "-cp", classes, "Program.java")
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

  @Test
  void allSnippetsCompile(@TempDir Path directory) throws Exception {
    String pages =
        Files.readString(TUTORIAL)
            + Files.readString(CHANGING)
            + Files.readString(FAILOVER)
            + Files.readString(REFERENCE);
    List<String> blocks = javaBlocks(pages);
    assertThat(blocks).hasSizeGreaterThan(1);
    String source =
        blocks.getFirst()
            + "class Snippets { javax.sql.DataSource database; void run(Node<?, ?, Wallet> ann, Context<?> context, Codec<Long, Long> CODEC) throws Exception {{"
            + String.join("}{", blocks.subList(1, blocks.size()))
            + "}}}";
    assertCompiles(Files.writeString(directory.resolve("Wallet.java"), source));
  }

  /** Drivers before 42.7.12 don't always obey channelBinding, and the user chooses the driver. */
  @Test
  void theDatabasesUrlIsSafeWithAnOldDriver() throws Exception {
    assertThat(javaBlocks(Files.readString(FAILOVER)))
        .filteredOn(block -> block.contains("jdbc:postgresql:"))
        .isNotEmpty()
        .allMatch(block -> block.contains("sslmode=verify-full"));
  }

  private static List<String> javaBlocks(String page) {
    return Pattern.compile("(?s)```java\n(.*?)```")
        .matcher(page)
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  private static void assertCompiles(Path file) {
    var errors = new ByteArrayOutputStream();
    String classes = System.getProperty("java.class.path");
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, "-cp", classes, file.toString());
    assertThat(status).as("%s", errors).isZero();
  }
}
