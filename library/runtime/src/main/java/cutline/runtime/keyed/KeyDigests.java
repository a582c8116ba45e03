package cutline.runtime.keyed;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A set of keys that stores only 127 bits of each key's SHA-256 digest. The keys themselves may
 * fill most of the heap, so there is no room for a second copy.
 */
final class KeyDigests {

  private record Digest(long high, long low) {}

  private final MessageDigest sha256;

  /** A hash table with linear probing. A slot is two numbers; the first is 0 if it is free. */
  private long[] slots = new long[32];

  private int size;

  KeyDigests() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  int size() {
    return size;
  }

  boolean contains(String key) {
    return size > 0 && slots[slot(digest(key))] != 0;
  }

  /** Adds a key, and returns whether it is new. */
  boolean add(String key) {
    if (size > slots.length / 8 * 3) {
      grow();
    }
    return add(digest(key));
  }

  private Digest digest(String key) {
    ByteBuffer digest = ByteBuffer.wrap(sha256.digest(key.getBytes(StandardCharsets.UTF_8)));
    return new Digest(digest.getLong() | 1, digest.getLong());
  }

  /** Returns the digest's slot, or a free one. */
  private int slot(Digest digest) {
    int slot = (int) (2 * digest.low()) & (slots.length - 1);
    while (slots[slot] != 0 && (slots[slot] != digest.high() || slots[slot + 1] != digest.low())) {
      slot = (slot + 2) & (slots.length - 1);
    }
    return slot;
  }

  private boolean add(Digest digest) {
    int slot = slot(digest);
    if (slots[slot] != 0) {
      return false;
    }
    slots[slot] = digest.high();
    slots[slot + 1] = digest.low();
    size++;
    return true;
  }

  private void grow() {
    long[] old = slots;
    slots = new long[2 * old.length];
    size = 0;
    for (int slot = 0; slot < old.length; slot += 2) {
      if (old[slot] != 0) {
        add(new Digest(old[slot], old[slot + 1]));
      }
    }
  }
}
