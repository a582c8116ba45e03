package cutline.bank.controller;

import cutline.bank.wire.Peer;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What the members' latest statuses say about who can reach whom. */
final class Reachability {

  private static final int MAX_PAIRS = 6;

  private record Answer(Status status, long at) {}

  /** How far a member has come with its start-up check and its connections. */
  private record Stage(String member, int awaited, int connected) {}

  private final List<String> members;
  private final Set<Stage> stages = new HashSet<>();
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

  /** Returns whether a reply shows a member at a stage at which it hasn't been before. */
  boolean showsProgress(String member, Reply reply) {
    int awaited = Math.clamp(reply.getStatus().getAwaited(), 0, members.size());
    return stages.add(new Stage(member, awaited, connected(reply.getStatus())));
  }

  private int connected(Status status) {
    long connected = status.getPeersList().stream().filter(Peer::getConnected).count();
    return Math.clamp(connected, 0, members.size() - 1);
  }

  int pairs() {
    return members.size() * (members.size() - 1) / 2;
  }

  /** Returns about how many pairs are connected. Each counts once both members have said so. */
  int connections() {
    return answers.values().stream().mapToInt(answer -> connected(answer.status())).sum() / 2;
  }

  /** Returns whether connections are missing, and no member is stale, which would be for good. */
  boolean isConnecting() {
    return missingConnections().isPresent()
        && answers.values().stream()
            .noneMatch(each -> each.status().getCheck() == Status.Check.STALE);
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
