/** Talks to a running bank: asks for its status and its events, and carries out commands. */
@NullMarked
package cutline.operations.remote;

import org.jspecify.annotations.NullMarked;
