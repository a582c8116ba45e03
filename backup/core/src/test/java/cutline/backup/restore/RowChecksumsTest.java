package cutline.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RowChecksumsTest {

  private static RowChecksums read(String script) throws IOException {
    RowChecksums sums = new RowChecksums(Map.of());
    sums.read(new ByteArrayInputStream(script.getBytes(UTF_8)));
    return sums;
  }

  private static List<String> differences(String saved, String found) throws IOException {
    return read(saved).differencesFrom(read(found));
  }

  /** A blank ends a field, and a slash ends a row. */
  private static String copy(String table, String columns, String rows) {
    return "COPY \"s\".\"%s\" (\"%s\") FROM stdin;\n%s\n\\.\n\n"
        .formatted(
            table, columns.replace(" ", "\", \""), rows.replace(' ', '\t').replace('/', '\n'));
  }

  @ParameterizedTest
  @CsvSource({
    "a b, 3 4/1 2, true",
    "b a, 2 1/4 3, true",
    "a b, 2 1/4 3, false",
    "a b, 1 4/3 2, false",
    "a b, 12 /3 4, false",
    "a b, 1 2/3 4/3 4/3 4, false",
    "a c, 1 2/3 4, false",
    "a b c, 1 2 0/3 4 0, false"
  })
  void onlyTheOrderOfRowsAndColumnsMayChange(String columns, String rows, boolean isSame)
      throws IOException {
    assertThat(differences(copy("t", "a b", "1 2/3 4"), copy("t", columns, rows)))
        .isEqualTo(isSame ? List.of() : List.of("table s.t"));
  }

  @Test
  void neitherNamesNorValuesHideARow() throws IOException {
    String start = "-- Data for Name: it's\nSELECT pg_catalog.setval('\"\nCOPY ''\"', 1, true);\n";
    String table = "t\"\"\n\\.\n";
    assertThat(
            differences(
                start + copy(table, "a", "\\\\./\"/1"), start + copy(table, "a", "\\\\./\"/2")))
        .containsExactly("table s.t\n\\.\n");
  }

  @Test
  void largeObjectsMayNotSwapTheirContents() throws IOException {
    String object =
        "SELECT pg_catalog.lo_open('%d', 131072);\nSELECT pg_catalog.lowrite(0, '\\x%s');\nSELECT pg_catalog.lo_close(0);\n";
    String saved = object.formatted(7, "aa") + object.formatted(8, "bb");
    assertThat(differences(saved, object.formatted(8, "bb") + object.formatted(7, "aa"))).isEmpty();
    assertThat(differences(saved, object.formatted(7, "bb") + object.formatted(8, "aa")))
        .containsExactly("the large objects");
  }

  @Test
  void anIncompleteScriptHasNoChecksum() {
    assertThatThrownBy(() -> read(copy("t", "a", "1").replace("\\.", "")))
        .isInstanceOf(EOFException.class);
  }
}
