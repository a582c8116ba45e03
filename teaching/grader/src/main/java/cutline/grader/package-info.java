/**
 * Grades solutions of the bank assignment: runs their programs, and reports the results. Start with
 * {@link cutline.grader.BankGrader} for one bank, or {@link cutline.grader.ClassGrader} for a
 * class.
 */
@NullMarked
package cutline.grader;

import org.jspecify.annotations.NullMarked;
