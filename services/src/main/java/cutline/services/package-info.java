/**
 * Lets services exchange messages through Kafka as part of their own PostgreSQL transactions, and
 * takes consistent cuts through all services' databases without stopping any service.
 *
 * <p>{@link cutline.services.Service#send} writes a message to the sender's {@code outbox} table.
 * {@link cutline.services.Relay} assigns the next number in the channel to the message, commits the
 * number, and sends the message. The other service's {@link cutline.services.Receiver} passes the
 * message to the {@link cutline.services.MessageHandler} and stores the message's number in the
 * same transaction. Each message therefore takes effect exactly once. The receiver then confirms
 * the message, and the sender deletes it from the {@code outbox}.
 *
 * <p>A snapshot starts with an entry in the control topic. The entry's number identifies the
 * snapshot. Each service announces the number in its database, pins the database's state ({@link
 * cutline.services.Pin}), and marks the cut as made. Between the announcement and this mark, the
 * service assigns no numbers to messages. Everything that leaves a service carries the newest
 * announced number. A service that receives a number higher than that of its own last cut makes a
 * new cut before it does anything else. Therefore, if a message was received before the receiver's
 * cut, it was sent before the sender's cut (Lai and Yang, 1987).
 */
@NullMarked
package cutline.services;

import org.jspecify.annotations.NullMarked;
