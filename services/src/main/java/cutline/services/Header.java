package cutline.services;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The value of {@link Service#HEADER}: the sender's newest snapshot, with a signature. The key is
 * the control topic's random id, which all services know, but their clients don't.
 *
 * @param signature empty if the value has none
 */
record Header(long epoch, long snapshot, String signature) {

  private static final Pattern FORMAT = Pattern.compile("(\\d{1,18})\\.(\\d{1,18})(?:\\.|$)(\\w*)");
  private static final String ALGORITHM = "HmacSHA256";
  private static final int SIGNATURE_BYTES = 8;

  static Header of(ServiceRow.State sender) throws GeneralSecurityException {
    return new Header(sender.epoch(), sender.announced(), sign(sender, sender.announced()));
  }

  /** Returns {@code null} if the value is malformed. */
  static @Nullable Header parse(String value) {
    Matcher parts = FORMAT.matcher(value);
    return parts.matches()
        ? new Header(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(3))
        : null;
  }

  /** Returns false for a real header, too, if only one of the services has joined a new topic. */
  boolean isGenuine(ServiceRow.State receiver) throws GeneralSecurityException {
    boolean hasKey = receiver.control() != null && !receiver.control().equals("none");
    return hasKey
        && MessageDigest.isEqual(
            signature.getBytes(UTF_8), sign(receiver, snapshot).getBytes(UTF_8));
  }

  private static String sign(ServiceRow.State state, long snapshot)
      throws GeneralSecurityException {
    Mac mac = Mac.getInstance(ALGORITHM);
    mac.init(new SecretKeySpec(("cutline " + state.control()).getBytes(UTF_8), ALGORITHM));
    return HexFormat.of()
        .formatHex(
            mac.doFinal((state.epoch() + "." + snapshot).getBytes(UTF_8)), 0, SIGNATURE_BYTES);
  }

  String value() {
    return epoch + "." + snapshot + "." + signature;
  }
}
