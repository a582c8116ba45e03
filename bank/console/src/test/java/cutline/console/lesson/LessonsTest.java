package cutline.console.lesson;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.simulation.scenario.Caption;
import cutline.simulation.scenario.ScenarioRun.LogCaption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LessonsTest {

  private static final Path DIRECTORY = Path.of("../../teaching/lessons");
  private static final Lessons LESSONS = new Lessons();

  static List<Lesson> lessons() {
    return LESSONS.all();
  }

  @Test
  void everyFileIsALesson() throws IOException {
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      assertThat(
              files
                  .map(file -> file.getFileName().toString())
                  .filter(name -> name.endsWith(".events") || name.endsWith(".json"))
                  .map(name -> name.substring(0, name.lastIndexOf('.'))))
          .containsExactlyInAnyOrderElementsOf(lessons().stream().map(Lesson::id).toList());
    }
    assertThat(lessons())
        .filteredOn(lesson -> lesson.part().equals("basics"))
        .hasSizeGreaterThanOrEqualTo(8);
  }

  @ParameterizedTest
  @MethodSource("lessons")
  void everyLessonHasExplanationsAndAQuestion(Lesson lesson) {
    assertThat(lesson.title()).isNotEqualTo(lesson.id());
    assertThat(lesson.questions()).as(lesson.id()).isPositive();
    assertThat(lesson.run().captions())
        .as(lesson.id())
        .filteredOn(caption -> caption.caption() instanceof Caption.Say)
        .hasSizeGreaterThanOrEqualTo(2);
    long last = lesson.run().log().events().size();
    assertThat(lesson.run().captions())
        .allMatch(caption -> caption.after() <= last)
        .isSortedAccordingTo((a, b) -> Long.compare(a.after(), b.after()));
    assertThat(last).isPositive();
  }

  @ParameterizedTest
  @MethodSource("lessons")
  void onlyLessonsAboutBugsShowViolations(Lesson lesson) {
    assertThat(lesson.run().verification().verdicts())
        .allMatch(verdict -> verdict.reason() == null, "could be judged");
    assertThat(lesson.run().verification().violations().isEmpty())
        .isEqualTo(lesson.scenario().bug() == null);
  }

  private static long sumOfAnswers(String id) {
    return Objects.requireNonNull(LESSONS.get(id)).run().captions().stream()
        .map(LogCaption::balance)
        .filter(Objects::nonNull)
        .mapToLong(Long::longValue)
        .sum();
  }

  @Test
  void naiveSumsAreAsWrongAsTheLessonsSay() {
    assertThat(sumOfAnswers("naive-loses")).isEqualTo(16);
    assertThat(sumOfAnswers("naive-invents")).isEqualTo(24);
  }
}
