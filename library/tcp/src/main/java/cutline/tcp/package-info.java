/**
 * Channels over TCP, based on Netty.
 *
 * <p>Two processes share one TCP connection. The dialing side starts with the four letters {@code
 * CUTL} and the version byte 4. If this greeting is valid, the accepting side answers with the same
 * bytes. Frames follow. Each frame starts with its length (1 to 65,536), a varint of minimal size.
 */
@NullMarked
package cutline.tcp;

import org.jspecify.annotations.NullMarked;
