package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** Compiles copies of source files, with a mistake planted in them. */
final class Sources {

  static final String CLASS_PATH = System.getProperty("java.class.path");

  private Sources() {}

  /** {@code replacements} are pairs of a text and its replacement. Each text must occur. */
  static void compile(List<Path> files, Path directory, String... replacements) throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("-cp", CLASS_PATH, "-d", directory.toString()));
    StringBuilder originals = new StringBuilder();
    for (Path file : files) {
      String source = Files.readString(file);
      originals.append(source);
      for (int i = 0; i < replacements.length; i += 2) {
        source = source.replace(replacements[i], replacements[i + 1]);
      }
      arguments.add(Files.writeString(directory.resolve(file.getFileName()), source).toString());
    }
    for (int i = 0; i < replacements.length; i += 2) {
      assertThat(originals).containsOnlyOnce(replacements[i]);
    }
    var errors = new ByteArrayOutputStream();
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, errors, arguments.toArray(String[]::new));
    assertThat(status).as("%s", errors).isZero();
  }
}
