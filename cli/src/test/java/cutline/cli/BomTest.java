package cutline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;

class BomTest {

  private static final Path BOM = Path.of("../library/bom/pom.xml");

  private static String read(Path pom, String xpath) throws Exception {
    var document = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile());
    return XPathFactory.newInstance().newXPath().evaluate(xpath, document);
  }

  @Test
  void managesOnlyCutlinesOwnArtifacts() throws Exception {
    assertThat(read(BOM, "//dependency[groupId = 'dev.cutline']")).isNotEmpty();
    assertThat(read(BOM, "//dependency[groupId != 'dev.cutline' or scope = 'import']")).isEmpty();
    assertThat(read(BOM, "/project/parent"))
        .as("a parent, whose versions users would get")
        .isEmpty();
  }

  @Test
  void hasTheVersionOfTheLibraries() throws Exception {
    assertThat(read(BOM, "/project/version"))
        .isNotEmpty()
        .isEqualTo(read(Path.of("../pom.xml"), "/project/version"));
  }
}
