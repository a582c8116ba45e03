package cutline.runtime.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the journal must do, without positions, logs or indexes: each state simply has a copy of
 * everything that it knows. An order gets a reply, so it is made once. The poll is made again and
 * again, on purpose.
 */
final class JournalModel {

  static final String POLL = "poll";

  /** These are compared by identity. */
  static final class Making {
    final String key;
    final String id;
    final long time;
    @Nullable String answer;

    /** The operation that has first settled it. */
    int settledAt = Integer.MAX_VALUE;

    boolean isFinal;
    boolean mayBeGone;

    Making(String key, String id, long time) {
      this.key = key;
      this.id = id;
      this.time = time;
    }
  }

  /** These are compared by identity. */
  static final class Reply {
    final String key;
    final String text;

    Reply(String key, String text) {
      this.key = key;
      this.text = text;
    }
  }

  record State(
      Set<Making> known,
      Map<String, Making> open,
      Map<Making, String> settled,
      Set<Reply> replies,
      List<String> delivered) {

    State copy() {
      return new State(
          new HashSet<>(known),
          new TreeMap<>(open),
          new HashMap<>(settled),
          new HashSet<>(replies),
          new ArrayList<>(delivered));
    }

    boolean staysSettled(Making making) {
      return settled.containsKey(making) && !known.contains(making);
    }
  }

  /** Oldest first, like {@link #replies}. No restore changes these two. */
  final List<Making> makings = new ArrayList<>();

  /** The replies that haven't expired. */
  final List<Reply> replies = new ArrayList<>();

  State state =
      new State(
          new HashSet<>(), new TreeMap<>(), new HashMap<>(), new HashSet<>(), new ArrayList<>());

  private int expiredAt;

  @Nullable String reply(String key) {
    return replies.stream()
        .filter(each -> each.key.equals(key) && state.replies().contains(each))
        .map(each -> each.text)
        .findAny()
        .orElse(null);
  }

  /**
   * Makes a request, unless it is open or has a reply.
   *
   * @param fresh the making if there is no twin
   * @param observed what the node has delivered, which shows whether a settlement is gone
   */
  void make(Making fresh, List<String> observed) {
    if (state.open().containsKey(fresh.key) || reply(fresh.key) != null) {
      return;
    }
    for (Making old : List.copyOf(makings)) {
      if (old.key.equals(fresh.key) && !state.known().contains(old)) {
        if (!old.mayBeGone || observed.contains(state.settled().get(old))) {
          open(old);
          return;
        }
        makings.remove(old);
      }
    }
    makings.add(fresh);
    open(fresh);
  }

  private void open(Making making) {
    making.isFinal = false;
    making.mayBeGone = false;
    state.known().add(making);
    state.open().put(making.key, making);
  }

  /** Delivers the answers that exist: a settlement's, or else the service's. */
  void deliver() {
    for (Making making : List.copyOf(state.open().values())) {
      String answer = state.settled().getOrDefault(making, making.answer);
      if (answer != null) {
        state.open().remove(making.key);
        state.delivered().add(answer);
        if (!making.key.equals(POLL)) {
          replies.add(new Reply(making.key, answer));
          state.replies().add(replies.getLast());
        }
      }
    }
  }

  List<Making> forgotten() {
    return makings.stream()
        .filter(each -> !state.known().contains(each) && !state.settled().containsKey(each))
        .toList();
  }

  /** Returns the last reply for each key that the state neither knows nor has open. */
  List<String> forgottenReplies() {
    Map<String, String> last = new TreeMap<>();
    replies.forEach(each -> last.put(each.key, each.text));
    last.keySet().removeIf(key -> reply(key) != null || state.open().containsKey(key));
    return List.copyOf(last.values());
  }

  /** Lets the retention pass. */
  void expire(int operation) {
    replies.clear();
    expiredAt = operation;
  }

  /** A final settlement has lost its message, so its hash can't follow a rename. */
  void rename() {
    makings.forEach(making -> making.mayBeGone |= making.isFinal);
  }

  /** A settlement is final once no restore can undo it, and may then be deleted if it is old. */
  void noteFinalSettlements(List<State> restorable) {
    for (Making making : makings) {
      making.isFinal |=
          state.staysSettled(making)
              && restorable.stream().allMatch(each -> each.staysSettled(making));
      making.mayBeGone |= making.isFinal && making.settledAt < expiredAt;
    }
  }

  Making open(String key) {
    return Objects.requireNonNull(state.open().get(key));
  }
}
