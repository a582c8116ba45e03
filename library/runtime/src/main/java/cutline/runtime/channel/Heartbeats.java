package cutline.runtime.channel;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ends the connections to frozen peers, whose kernels still answer TCP's probes. If both hellos
 * offer it, each side sends a <i>pulse</i> twice a second. A thread other than the engine's does
 * that, so that a busy process isn't taken for a frozen one.
 */
public final class Heartbeats {

  /** Counts looks and not seconds, so that a pause of this process counts only once. */
  static final int MAX_SILENT_LOOKS = 10;

  /** What the last look has found on a connection. */
  private record Look(long reads, int silentLooks) {}

  private final Map<Session, Look> sessions = new ConcurrentHashMap<>();
  private final boolean isOn;

  /** If {@code isOn}, the hellos offer heartbeats, so call {@link #send} twice a second. */
  Heartbeats(boolean isOn) {
    this.isOn = isOn;
  }

  boolean isOn() {
    return isOn;
  }

  void add(Session session) {
    sessions.put(session, new Look(0, 0));
  }

  void remove(Session session) {
    sessions.remove(session);
  }

  public void send() {
    sessions.keySet().forEach(Session::heartbeat);
  }

  /** Looks at each connection, closes those that have been silent, and returns their addresses. */
  public List<String> closeSilent() {
    List<String> closed = new ArrayList<>();
    for (Session session : sessions.keySet()) {
      Look look = sessions.computeIfPresent(session, Heartbeats::lookAgain);
      if (look != null && look.silentLooks() == MAX_SILENT_LOOKS) {
        session.close();
        closed.add(session.remote());
      }
    }
    return closed;
  }

  /** The peer owes no pulse until it can have seen this process's hello. */
  private static Look lookAgain(Session session, Look last) {
    long reads = session.reads();
    return new Look(
        reads, reads == last.reads() && session.hasSaidHello() ? last.silentLooks() + 1 : 0);
  }
}
