package cutline.runtime.channel;

import cutline.runtime.wire.Entry;

/**
 * An encoded entry of an {@link Outbox}. {@code due} is the earliest time to send it, in
 * nanoseconds.
 */
@SuppressWarnings("ArrayRecordComponent") // Safe because these records are never compared.
record Outgoing(long number, byte[] frame, long due, Outbox.Kind kind) {

  static Outgoing of(Entry entry, byte[] frame) {
    return new Outgoing(entry.getNumber(), frame, Long.MIN_VALUE, Outbox.Kind.of(entry));
  }

  int messages() {
    return kind == Outbox.Kind.MESSAGE ? 1 : 0;
  }

  Outgoing notBefore(long time) {
    return time <= due ? this : new Outgoing(number, frame, time, kind);
  }
}
