package cutline.runtime.channel;

import java.util.zip.CRC32C;

/**
 * Detects whether a sender and a receiver have different entries under the same numbers. The digest
 * of a log is the sum of the digests of its entries, so a single number is enough to compare two
 * logs. A digest reveals mistakes, but not attacks.
 */
public final class LogDigest {

  private LogDigest() {}

  public static long of(byte[] frame) {
    CRC32C crc = new CRC32C();
    crc.update(frame);
    // Spreads the checksum over 64 bits (SplitMix; Steele, Lea and Flood 2014). Otherwise,
    // different logs would often have the same sum.
    long mixed = (crc.getValue() | (long) frame.length << Integer.SIZE) * 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ mixed >>> 30) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ mixed >>> 27) * 0x94d049bb133111ebL;
    return mixed ^ mixed >>> 31;
  }
}
