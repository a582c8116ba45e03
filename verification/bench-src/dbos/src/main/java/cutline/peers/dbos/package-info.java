/** The shop in DBOS Transact, which {@code verification/bench} measures. */
@NullMarked
package cutline.peers.dbos;

import org.jspecify.annotations.NullMarked;
