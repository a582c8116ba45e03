/**
 * The code that connections over TCP and UDP share, based on Netty. Most futures that Netty returns
 * are ignored, because a channel closes when an operation on it fails.
 */
@NullMarked
package cutline.netty;

import org.jspecify.annotations.NullMarked;
