/** The bank with a million keys in Kafka Streams, which {@code verification/bench} measures. */
@NullMarked
package cutline.peers.streams;

import org.jspecify.annotations.NullMarked;
