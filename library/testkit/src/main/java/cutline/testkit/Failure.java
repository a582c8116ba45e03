package cutline.testkit;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why a test has failed.
 *
 * @param kind a rule's name, an exception's class, or a sentence without values or times
 * @param place the innermost of the program's own frames in the stack trace of the error's cause
 */
record Failure(String kind, List<String> place, AssertionError error) {

  static Failure of(String kind, AssertionError error) {
    Throwable thrown = error.getCause();
    if (thrown == null) {
      return new Failure(kind, List.of("no exception"), error);
    }
    List<String> place =
        Stream.of(thrown.getStackTrace())
            .takeWhile(frame -> !frame.getClassName().equals(Run.class.getName()))
            .map(frame -> frame.getClassName() + ":" + frame.getLineNumber())
            .filter(frame -> !frame.startsWith("java.") && !frame.startsWith("jdk."))
            .dropWhile(frame -> frame.startsWith("cutline."))
            .takeWhile(frame -> !frame.startsWith("cutline."))
            .distinct()
            .toList();
    return new Failure(kind, place, error);
  }

  /** A place may be unknown, because the JVM omits the stack trace of some frequent exceptions. */
  boolean isLike(@Nullable Failure other) {
    return other != null
        && kind.equals(other.kind)
        && (place.equals(other.place) || place.isEmpty() || other.place.isEmpty());
  }
}
