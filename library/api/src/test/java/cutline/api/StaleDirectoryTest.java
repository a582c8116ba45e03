package cutline.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class StaleDirectoryTest extends StaleStoreContract {

  private final Path data;

  StaleDirectoryTest(@TempDir Path data) {
    this.data = data;
  }

  @Override
  void useStore(NodeBuilder<?, ?, ?> builder, String store) {
    builder.store(data.resolve(store));
  }

  @Override
  void copy(String store, String to) throws IOException {
    Path from = data.resolve(store);
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(
            file,
            data.resolve(to).resolve(from.relativize(file)),
            StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }

  @Override
  void follow(String refusal) throws IOException {
    Matcher file = Pattern.compile("create the file (.+?), and restart").matcher(refusal);
    assertThat(file.find()).as(refusal).isTrue();
    Files.createFile(Path.of(file.group(1)));
  }
}
