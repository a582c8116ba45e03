/** Channels between processes: numbered, durable logs, and the connections that carry them. */
@NullMarked
package cutline.runtime.channel;

import org.jspecify.annotations.NullMarked;
