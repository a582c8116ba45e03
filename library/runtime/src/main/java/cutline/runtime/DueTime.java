package cutline.runtime;

import java.nio.ByteBuffer;

/**
 * When a timer is due. To set a timer, put such a value into the keyed state {@link #MAP}. So
 * timers are committed, undone and restored like all other entries.
 *
 * @param nanos the time on {@link EngineApplication#timerClock}
 */
public record DueTime(long nanos) {

  /** The name of the keyed state that holds the timers. */
  public static final String MAP = "cutline.timers";

  /** Throws an {@link IllegalArgumentException} if the name of a map is reserved. */
  public static void requireOtherMap(String name) {
    if (name.equals(MAP) || ReservedMaps.isReserved(name)) {
      throw new IllegalArgumentException(
          "the name '%s' is reserved: choose another for your keyed state".formatted(name));
    }
  }

  /** Returns whether an entry is a timer. Its key must start with the name of its map. */
  public static boolean isTimer(String entry) {
    return entry.startsWith(MAP + " ");
  }

  /** Returns the stored form, which doesn't depend on the application's codec. */
  public byte[] encode() {
    return ByteBuffer.allocate(Long.BYTES).putLong(nanos).array();
  }

  /** Reverses {@link #encode}, or throws an {@link IllegalArgumentException}. */
  public static DueTime decode(byte[] bytes) {
    if (bytes.length != Long.BYTES) {
      throw new IllegalArgumentException("a timer has 8 bytes, not " + bytes.length);
    }
    return new DueTime(ByteBuffer.wrap(bytes).getLong());
  }
}
