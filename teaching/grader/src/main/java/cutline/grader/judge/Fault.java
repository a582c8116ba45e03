package cutline.grader.judge;

import org.jspecify.annotations.Nullable;

/**
 * Something that a program of the student's bank did wrong.
 *
 * @param program the name of the branch, or {@code controller}
 * @param snapshot the snapshot that shows the mistake, or {@code null} if none does
 */
record Fault(Mistake mistake, String program, @Nullable Long snapshot, String sentence) {

  /** Creates a fault in a part. The branch's name is the subject of the sentence. */
  static Fault of(Mistake mistake, Part part, String predicate) {
    return new Fault(mistake, part.branch, part.snapshot, part.branch + " " + predicate);
  }
}
