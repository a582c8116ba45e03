/**
 * A process's durable state, based on RocksDB: one directory, owned by one process at a time.
 *
 * <p>Besides RocksDB's own files, a directory contains {@code CUTLINE}, a text file with the line
 * {@code cutline.store/2}, and {@code CUTLINE.lock}, which the owner keeps locked.
 *
 * <p>A store opens with all committed data, or not at all. The one exception is an incomplete last
 * record in the log, which is removed and reported. This package can't detect that a directory is
 * an old copy, but the other processes can.
 */
@NullMarked
package cutline.rocksdb;

import org.jspecify.annotations.NullMarked;
