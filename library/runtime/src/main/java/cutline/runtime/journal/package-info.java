/**
 * The journal: what a process has told its clients, and what it has exchanged with its services.
 * {@link cutline.runtime.journal.Journal} explains it.
 */
@NullMarked
package cutline.runtime.journal;

import org.jspecify.annotations.NullMarked;
