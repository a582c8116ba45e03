package cutline.runtime.channel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How far a process may trust its store. {@link #of} is the whole decision.
 *
 * <p>A lost store, an old copy and a second process all look fine from the inside, but a peer can
 * be a witness. So <b>a process confirms nothing until every peer has vouched for its store.</b>
 * Only a store that is still in its place may skip a peer that it can't reach, because otherwise
 * one dead process would stop every process that restarts. Any other store must also have been
 * connected to every peer, so that they remember it instead of the store that it replaces.
 *
 * @param awaited the peers that keep the process from a better state, in the order of the evidence
 * @param reason those peers, each with its cause, for people
 */
public record Standing(State state, List<String> awaited, String reason) {

  public enum State {
    /** A peer has shown that the store isn't the newest. The process only asks and answers. */
    OUTDATED,
    /** Some peers haven't vouched. The process only asks and answers. */
    ASKING,
    /** The process connects to its peers and handles their messages, but confirms nothing yet. */
    CONNECTING,
    /** The process confirms requests, and runs its ticks and timers. */
    CURRENT
  }

  /** What a peer has last said about this process. */
  enum Answer {
    NONE,
    /** The peer can't be reached, or its own store is too old to tell anything. */
    ABSENT,
    /** The peer is running, so it may be a witness, but it has told nothing. */
    REFUSED,
    /** The peer hasn't added this process yet, or has added one that this process lacks. */
    OTHER_PEERS,
    /** The peer is connected to another process with this process's name. */
    OCCUPIED,
    OBJECTED,
    VOUCHED
  }

  /**
   * What this process knows about one peer.
   *
   * @param remark the details of the answer, in a few words
   * @param hasMet whether the two have been connected since this process started. A newcomer counts
   *     as met, because it remembers no other store, and connects only at the end of a rollout
   * @param hasStray whether a process of another system is running under the peer's name
   */
  record Evidence(String peer, Answer answer, String remark, boolean hasMet, boolean hasStray) {}

  /** The standing before any evidence has been reviewed. */
  static final Standing UNKNOWN = new Standing(State.ASKING, List.of(), "");

  private static final Standing CURRENT = new Standing(State.CURRENT, List.of(), "");

  /**
   * Decides on a process's standing.
   *
   * @param wasVouchedFor whether the process could connect at any time since its start. From then
   *     on, peers may come and go
   */
  static Standing of(boolean isInPlace, boolean wasVouchedFor, List<Evidence> peers) {
    Standing outdated =
        ifAny(State.OUTDATED, peers, peer -> peer.answer == Answer.OBJECTED ? peer.remark : null);
    if (outdated != null) {
      return outdated;
    }
    Standing asking = ifAny(State.ASKING, peers, peer -> doubt(peer, isInPlace, wasVouchedFor));
    if (asking != null) {
      return asking;
    }
    Standing connecting = ifAny(State.CONNECTING, peers, peer -> delay(peer, isInPlace));
    return connecting == null ? CURRENT : connecting;
  }

  private static @Nullable String doubt(Evidence peer, boolean isInPlace, boolean wasVouchedFor) {
    return switch (peer.answer) {
      case OCCUPIED -> "connected to another process with this name: stop one of the two";
      case NONE -> wasVouchedFor ? null : "no answer yet";
      case REFUSED -> wasVouchedFor ? null : peer.remark + "; stop it if that lasts";
      case OTHER_PEERS -> wasVouchedFor ? null : peer.remark;
      case ABSENT -> wasVouchedFor || isInPlace ? null : peer.remark;
      case VOUCHED, OBJECTED -> null;
    };
  }

  private static @Nullable String delay(Evidence peer, boolean isInPlace) {
    if (peer.hasStray) {
      return "a process of another system has this name: stop the system that is left over";
    }
    return isInPlace || peer.hasMet ? null : "not connected yet";
  }

  /** Returns this state if any peer gives a cause for it; otherwise, {@code null}. */
  private static @Nullable Standing ifAny(
      State state, List<Evidence> peers, Function<Evidence, @Nullable String> causeOf) {
    List<String> awaited = new ArrayList<>();
    Map<String, List<String>> byCause = new LinkedHashMap<>();
    for (Evidence peer : peers) {
      String cause = causeOf.apply(peer);
      if (cause != null) {
        awaited.add(peer.peer);
        byCause.computeIfAbsent(cause, unused -> new ArrayList<>()).add(peer.peer);
      }
    }
    String reason =
        byCause.entrySet().stream()
            .map(each -> String.join(", ", each.getValue()) + " (" + each.getKey() + ")")
            .collect(Collectors.joining(" and "));
    return awaited.isEmpty() ? null : new Standing(state, List.copyOf(awaited), reason);
  }

  public boolean mayConnect() {
    return state == State.CONNECTING || state == State.CURRENT;
  }

  public boolean mayConfirm() {
    return state == State.CURRENT;
  }

  /** Returns whether the process may become current without anybody's help. */
  public boolean isWaiting() {
    return state == State.ASKING || state == State.CONNECTING;
  }
}
