package cutline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import cutline.api.Codec;
import java.util.List;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Takes the texts of failures apart. */
final class Stories {

  private Stories() {}

  static String of(ThrowingCallable test) {
    Throwable failure = catchThrowable(test);
    assertThat(failure).isInstanceOf(AssertionError.class);
    return String.valueOf(failure.getMessage());
  }

  /** Returns the first failure of 200 seeds, after checking that its advice repeats it. */
  static <S, M> String repeatable(Codec<S, M> codec, Consumer<Scenario<S, M>> setUp) {
    String text = of(() -> TestSystem.explore(codec, 1, 200, setUp));
    assertThat(of(() -> TestSystem.replay(codec, argument(text), setUp)))
        .isEqualTo(withoutAdvice(text));
    return text;
  }

  static String argument(String text) {
    return text.replaceAll("(?s).*replay\\(codec, \"([^\"]*)\".*", "$1");
  }

  static String withoutAdvice(String text) {
    return text.substring(text.indexOf(": ") + 2, text.lastIndexOf('\n'));
  }

  /** Returns the steps without their times. */
  static List<String> steps(String text) {
    return text.substring(text.indexOf("The steps:"))
        .lines()
        .filter(line -> line.startsWith("  "))
        .map(line -> line.replaceFirst("^ +[\\d:.]+  ", "").strip())
        .toList();
  }
}
