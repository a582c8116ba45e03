/**
 * Event logs in causal order, and the verification of snapshots. This package does not depend on
 * the bank or on a network.
 */
@NullMarked
package cutline.trace;

import org.jspecify.annotations.NullMarked;
