package cutline.bank.controller;

import cutline.bank.wire.Peer;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What the members' latest statuses say about who can reach whom. */
final class Reachability {

  private static final int MAX_PAIRS = 6;

  private record Answer(Status status, long at) {}

  private final List<String> members;
  private final Map<String, Answer> answers = new HashMap<>();

  Reachability(List<String> members) {
    this.members = members;
  }

  /** Returns whether the reply is the status of a member that still has its state. */
  static boolean isPresent(Reply reply) {
    return reply.hasStatus() && reply.getStatus().getPhase() != Status.Phase.FRESH;
  }

  /** Notes a reply, and returns whether it shows that the member {@link #isPresent}. */
  boolean heard(String member, Reply reply, long now) {
    if (isPresent(reply)) {
      answers.put(member, new Answer(reply.getStatus(), now));
    }
    return isPresent(reply);
  }

  List<String> silentSince(long time) {
    return members.stream()
        .filter(member -> !answers.containsKey(member) || answers.get(member).at() < time)
        .toList();
  }

  /** Returns a phrase such as "between A and B"; empty if all members are connected. */
  Optional<String> missingConnections() {
    Set<String> pairs = new TreeSet<>();
    answers.forEach((member, answer) -> {
      for (Peer peer : answer.status().getPeersList()) {
        if (!peer.getConnected() && members.contains(peer.getName())) {
          pairs.add(String.join(" and ", new TreeSet<>(List.of(member, peer.getName()))));
        }
      }
    });
    String shown = String.join(", ", pairs.stream().limit(MAX_PAIRS).toList());
    return pairs.isEmpty()
        ? Optional.empty()
        : Optional.of("between " + shown + (pairs.size() > MAX_PAIRS ? ", and more" : ""));
  }
}
