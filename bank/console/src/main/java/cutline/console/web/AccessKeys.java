package cutline.console.web;

import io.javalin.security.RouteRole;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Creates and checks the secrets that let a browser watch the bank, or also control it. */
public final class AccessKeys {

  public enum Access implements RouteRole {
    NONE,
    VIEW,
    CONTROL
  }

  private record Launch(String token, Runnable whenUsed) {}

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Base64.Encoder TEXT = Base64.getUrlEncoder().withoutPadding();
  private static final int MAX_SESSIONS = 64;
  private static final int MAX_UNUSED = 16;

  private final String guestToken = secret();
  private final Deque<Launch> unused = new ArrayDeque<>();
  private final Deque<String> sessions = new ArrayDeque<>();

  public AccessKeys() {}

  private static String secret() {
    byte[] bytes = new byte[24];
    RANDOM.nextBytes(bytes);
    return TEXT.encodeToString(bytes);
  }

  /** Creates a token that can be exchanged once for a key that allows commands. */
  public synchronized String launchToken(Runnable whenUsed) {
    String token = secret();
    unused.add(new Launch(token, whenUsed));
    if (unused.size() > MAX_UNUSED) {
      unused.remove();
    }
    return token;
  }

  public String guestToken() {
    return guestToken;
  }

  /**
   * Returns the key for a launch token, or {@code null} if the token is invalid or was already
   * used.
   */
  synchronized @Nullable String launch(String token) {
    Launch launch =
        unused.stream().filter(known -> isEqual(known.token, token)).findAny().orElse(null);
    if (launch == null) {
      return null;
    }
    unused.remove(launch);
    launch.whenUsed.run();
    String session = secret();
    sessions.add(session);
    if (sessions.size() > MAX_SESSIONS) {
      sessions.remove();
    }
    return session;
  }

  synchronized Access of(String key) {
    boolean isSession = false;
    for (String session : sessions) {
      isSession |= isEqual(session, key);
    }
    if (isSession) {
      return Access.CONTROL;
    }
    return isEqual(guestToken, key) ? Access.VIEW : Access.NONE;
  }

  /** Compares in constant time, so that timing reveals nothing about the secret. */
  private static boolean isEqual(String secret, String other) {
    return MessageDigest.isEqual(
        secret.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }
}
