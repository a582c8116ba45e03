package cutline.runtime.channel;

import cutline.runtime.channel.Standing.Answer;
import cutline.runtime.channel.Standing.Evidence;
import java.time.Duration;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A peer, as a source of {@link Evidence} about this process's store. Unlike a {@link Peer}, this
 * object outlasts a restore, because a restore proves nothing about the store.
 */
final class Witness {

  /** How often a disconnected peer is asked if nothing depends on its answer, in nanoseconds. */
  static final long REFRESH_INTERVAL = Duration.ofSeconds(5).toNanos();

  /** A stray process that is still running dials several times in this many nanoseconds. */
  static final long STRAY_TIME = 4 * Link.MAX_REDIAL_DELAY;

  private final String name;

  /** Makes the connections for questions, whichever of the two processes dials for channels. */
  private final Link link = new Link(true);

  /** The connection of a question that hasn't been answered yet, if any. */
  private @Nullable Session asked;

  /**
   * Returns how many addresses the peer has. That can change, because each dial looks up its names.
   */
  private IntSupplier addresses = () -> 1;

  /** How many questions in a row have found the peer absent, up to its number of addresses. */
  private int misses;

  private Answer answer = Answer.NONE;
  private String remark = "";
  private long lastContact;
  private boolean hasMet;
  private boolean hasStray;
  private long straySeen;

  Witness(String name, long now) {
    this.name = name;
    this.lastContact = now;
  }

  Evidence evidence(Peer peer) {
    String objection = peer.outdatedReason();
    boolean countsAsMet = hasMet || peer.isNewcomer();
    return objection == null
        ? new Evidence(name, answer, remark, countsAsMet, hasStray)
        : new Evidence(name, Answer.OBJECTED, objection, countsAsMet, hasStray);
  }

  String name() {
    return name;
  }

  Link link() {
    return link;
  }

  Answer answer() {
    return answer;
  }

  boolean hasStray() {
    return hasStray;
  }

  long refreshAt() {
    return Math.max(link.dialAt(), lastContact + REFRESH_INTERVAL);
  }

  void asked(Session session, long now) {
    link.connected(session, now);
    asked = session;
  }

  /** Ends the question on this connection, and returns whether it was still unanswered. */
  boolean endQuestion(Session session) {
    session.close();
    boolean wasOpen = asked == session;
    asked = wasOpen ? null : asked;
    return wasOpen;
  }

  void dialing(IntSupplier addresses) {
    link.dialing();
    this.addresses = addresses;
  }

  /** Returns whether the peer has been absent at some of its addresses, but not yet at all. */
  boolean isCountingMisses() {
    return misses > 0 && misses < addresses.getAsInt();
  }

  /** A dial fails only if it has reached none of the peer's addresses. */
  void unreachable(long now) {
    misses = addresses.getAsInt();
    heard(Answer.ABSENT, "can't be reached", now);
  }

  /** The peer is absent only if it is at every address, because a wrong process may have one. */
  void heard(Answer latest, String details, long now) {
    int all = addresses.getAsInt();
    misses = latest == Answer.ABSENT ? Math.min(misses + 1, all) : 0;
    if (latest != Answer.ABSENT || misses == all) {
      answer = latest;
      remark = details;
    }
    lastContact = now;
    hasStray &= now - straySeen < STRAY_TIME;
  }

  void sawStray(long now) {
    hasStray = true;
    straySeen = now;
  }

  void connected() {
    hasMet = true;
    hasStray = false;
  }

  void disconnected(long now) {
    lastContact = now;
  }
}
