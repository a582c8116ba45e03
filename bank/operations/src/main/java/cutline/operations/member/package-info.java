/** Runs a branch or a client in this process, logs what it does, and recovers its data. */
@NullMarked
package cutline.operations.member;

import org.jspecify.annotations.NullMarked;
