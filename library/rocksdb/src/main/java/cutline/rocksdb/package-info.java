/**
 * A process's durable state, based on RocksDB: one directory, owned by one process at a time.
 *
 * <p>Besides RocksDB's own files, a directory contains {@code CUTLINE}, a text file with the line
 * {@code cutline.store/2}, {@code CUTLINE.lock}, which the owner keeps locked, and {@code
 * CUTLINE.end}, which says how long the log must be.
 *
 * <p>A store opens with all confirmed commits, or not at all, unless an operator accepts the loss.
 * It notices that it has moved, but only its peers can tell whether it is stale.
 */
@NullMarked
package cutline.rocksdb;

import org.jspecify.annotations.NullMarked;
