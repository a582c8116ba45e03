package cutline.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class LibraryBankIT {
  @ParameterizedTest
  @ValueSource(strings = {"json", "protobuf"})
  void measuresRatesAndASnapshotThatHasAllAccounts(String codec, @TempDir Path directory)
      throws Exception {
    try (Child bank = new Child(LibraryBank.class, 10_000, directory, codec)) {
      for (String command :
          List.of(
              "open",
              "messages",
              "updates",
              "sustained",
              "commit",
              "checkpoint",
              "snapshot",
              "pause")) {
        assertThat(bank.ask(command)).as(command).isPositive();
      }
      assertThat(bank.ask("check")).isEqualTo(10_000);
    }
  }
}
