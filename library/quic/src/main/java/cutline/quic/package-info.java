/**
 * Channels over UDP, using QUIC (RFC 9000) through Netty and quiche. Frames may arrive in any
 * order. No frame is lost unless the connection ends.
 *
 * <p>The dialing side opens one bidirectional stream for messages that must arrive in order (see
 * {@code Control}), including each side's first frame. All other frames travel in unidirectional
 * streams, so a lost packet delays only the frames in its own stream.
 *
 * <p>A frame is sent as its length (1 to 65,536, as a varint of minimal size), followed by that
 * many bytes.
 */
@NullMarked
package cutline.quic;

import org.jspecify.annotations.NullMarked;
