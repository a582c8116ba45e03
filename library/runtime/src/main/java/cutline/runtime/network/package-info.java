/** How a process reaches others: the interfaces of networks and their connections. */
@NullMarked
package cutline.runtime.network;

import org.jspecify.annotations.NullMarked;
