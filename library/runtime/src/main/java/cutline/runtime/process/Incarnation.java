package cutline.runtime.process;

/**
 * Identifies one run of a process. A new incarnation begins at each start and after each restore.
 *
 * @param counter the number of the incarnation, starting at 1; the count restarts at 1 if the
 *     process has lost its state
 * @param nonce a random number drawn at each start, which distinguishes two copies of the same
 *     process
 */
public record Incarnation(long counter, long nonce) {}
