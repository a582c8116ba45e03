package cutline.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Objects;
import java.util.Optional;

public final class Texts {

  /** Error messages can quote several long names, so this limit is generous. */
  private static final int MAX_LENGTH = 5_000;

  private Texts() {}

  /**
   * Decodes UTF-8. Returns an empty value for invalid bytes, because the file readers reject such
   * files before they parse them.
   */
  public static Optional<String> of(byte[] bytes) {
    try {
      return Optional.of(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  public static byte[] example(String name) {
    try (InputStream in =
        Objects.requireNonNull(Texts.class.getResourceAsStream("/" + name), name)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  public static void requireLine(Exception error) {
    requireLine(String.valueOf(error.getMessage()));
  }

  public static void requireLine(String message) {
    assertThat(message)
        .isNotBlank()
        .hasSizeLessThan(MAX_LENGTH)
        .doesNotContainPattern("\\R|\\p{Cc}");
  }
}
