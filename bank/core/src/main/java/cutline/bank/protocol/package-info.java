/**
 * Converts between the bank's types and the messages in {@code bank.proto}, whose generated classes
 * are in {@code cutline.bank.wire}.
 */
@NullMarked
package cutline.bank.protocol;

import org.jspecify.annotations.NullMarked;
