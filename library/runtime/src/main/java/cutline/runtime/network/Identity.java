package cutline.runtime.network;

import cutline.runtime.encoding.Untrusted;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The identity that the other end of a connection has proved with a certificate.
 *
 * @param names the processes that the certificate's owner may act as
 * @param roles further permissions, defined by the application
 */
public record Identity(Set<String> names, Set<String> roles) {

  /** Makes sorted copies of both sets. */
  public Identity {
    names = Collections.unmodifiableSet(new TreeSet<>(names));
    roles = Collections.unmodifiableSet(new TreeSet<>(roles));
  }

  /**
   * Returns whether the owner of {@code identity} may act as the named process. Always true if
   * {@code identity} is {@code null}, which means that the network requires no proof.
   */
  public static boolean allows(@Nullable Identity identity, String name) {
    return identity == null || identity.names.contains(name);
  }

  @Override
  public String toString() {
    return names.isEmpty() ? "nobody" : Untrusted.line(String.join(", ", names));
  }
}
