package cutline.runtime.network;

/**
 * Why an attempt to connect has failed.
 *
 * @param reason a few words for people; don't parse them
 * @param isAbsent whether nothing listens at the address, which is normal until the peer has
 *     started
 */
public record DialFailure(String reason, boolean isAbsent) {

  /** Returns a failure that starting the peer would fix. */
  public static DialFailure absent(String reason) {
    return new DialFailure(reason, true);
  }

  /** Returns any other failure, such as an unknown host or a wrong certificate. */
  public static DialFailure of(String reason) {
    return new DialFailure(reason, false);
  }
}
