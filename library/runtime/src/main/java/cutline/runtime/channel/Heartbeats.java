package cutline.runtime.channel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Closes the connections to frozen peers. TCP doesn't notice those, because a frozen process's
 * kernel still answers keepalives. So if both hellos offer it, each side sends a heartbeat twice a
 * second. The watchdog's thread sends them, and not the engine's, so that a busy process isn't
 * taken for a frozen one.
 */
public final class Heartbeats {

  /**
   * A connection times out once nothing has arrived for this many checks in a row: five seconds. We
   * count checks instead of measuring time. Otherwise, after a long pause of our own JVM, every
   * peer would seem to have timed out.
   */
  static final int TIMEOUT_CHECKS = 10;

  /** A connection's count of reads at the last check, and for how many checks it hasn't changed. */
  private record Check(long reads, int idleChecks) {}

  private final Map<Session, Check> sessions = new ConcurrentHashMap<>();
  private final boolean isOn;

  /** If {@code isOn}, the hellos offer heartbeats, so call {@link #send} twice a second. */
  Heartbeats(boolean isOn) {
    this.isOn = isOn;
  }

  boolean isOn() {
    return isOn;
  }

  void add(Session session) {
    sessions.put(session, new Check(0, 0));
  }

  void remove(Session session) {
    sessions.remove(session);
  }

  public void send() {
    sessions.keySet().forEach(Session::heartbeat);
  }

  /** Checks each connection, closes those that have timed out, and returns their addresses. */
  public List<String> closeTimedOut() {
    List<String> closed = new ArrayList<>();
    for (Session session : sessions.keySet()) {
      Check check = sessions.computeIfPresent(session, Heartbeats::checkAgain);
      if (check != null && check.idleChecks() == TIMEOUT_CHECKS) {
        session.close();
        closed.add(session.remote());
      }
    }
    return closed;
  }

  /**
   * Returns the result of one more check. A peer starts its heartbeats only when it sees our hello,
   * so the checks before we have sent that don't count.
   */
  private static Check checkAgain(Session session, Check last) {
    long reads = session.reads();
    return new Check(
        reads, reads == last.reads() && session.hasSaidHello() ? last.idleChecks() + 1 : 0);
  }
}
