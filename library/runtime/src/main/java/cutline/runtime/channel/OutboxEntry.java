package cutline.runtime.channel;

import static cutline.runtime.time.Deadlines.AT_ONCE;

import cutline.runtime.wire.Entry;

/**
 * An encoded entry of an {@link Outbox}. {@code due} is the earliest time to send it, in
 * nanoseconds.
 */
@SuppressWarnings("ArrayRecordComponent") // Safe because these records are never compared.
record OutboxEntry(long number, byte[] frame, long due, Outbox.Kind kind) {

  static OutboxEntry of(Entry entry, byte[] frame) {
    return new OutboxEntry(entry.getNumber(), frame, AT_ONCE, Outbox.Kind.of(entry));
  }

  int messages() {
    return kind == Outbox.Kind.MESSAGE ? 1 : 0;
  }

  OutboxEntry notBefore(long time) {
    return time <= due ? this : new OutboxEntry(number, frame, time, kind);
  }
}
