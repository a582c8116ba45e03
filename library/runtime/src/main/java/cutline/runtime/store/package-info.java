/** Where a process keeps its state: the interface of a store, and the layout of its keys. */
@NullMarked
package cutline.runtime.store;

import org.jspecify.annotations.NullMarked;
