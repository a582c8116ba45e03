/** Reads and runs the lessons. The lessons themselves are files in {@code teaching/lessons}. */
@NullMarked
package cutline.console.lesson;

import org.jspecify.annotations.NullMarked;
