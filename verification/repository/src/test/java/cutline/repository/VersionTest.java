package cutline.repository;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares every copy of Cutline's version with {@code revision} in the root POM. */
class VersionTest {

  @Test
  void theCommandPrintsTheVersion() throws IOException {
    assertThat(cutline.cli.Main.commandLine().getCommandSpec().version())
        .containsExactly("cutline " + version());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "docs/use/library.md",
        "docs/use/test-kit.md",
        "examples/orders/pom.xml",
        "examples/paths/pom.xml",
        "examples/scores/pom.xml",
        "examples/shards/pom.xml",
        "examples/warehouse/pom.xml"
      })
  void examplesDependOnTheVersion(String file) throws IOException {
    assertThat(find(file, "cutline-\\w+</artifactId>\\s*<version>(.*)</version>"))
        .containsOnly(version());
  }

  @Test
  void theOtherPagesNameTheVersion() throws IOException {
    assertThat(find("README.md", "Version ([\\d.]+) ")).containsOnly(version());
    assertThat(find("docs/backup/reference.md", "cutline-backup:([\\d.]+)"))
        .containsOnly(version());
  }

  @Test
  void theChangelogStartsWithTheVersion() throws IOException {
    assertThat(find("CHANGELOG.md", "## ([\\w.-]+)")).startsWith(version());
  }

  private static String version() throws IOException {
    return find("pom.xml", "<revision>(.*)</revision>").getFirst();
  }

  private static List<String> find(String file, String pattern) throws IOException {
    String text = Files.readString(Path.of("../..", file));
    return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
