package cutline.backup;

import cutline.backup.model.Manifest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Records that one backup has and the next one lacks, although someone may need them.
 *
 * @param group the group that hadn't read them; empty if they are the topic's history
 */
record Loss(String topic, String group) {

  static List<Loss> between(Manifest older, Manifest newer) {
    List<Loss> losses = new ArrayList<>();
    older
        .topics()
        .forEach((name, before) -> {
          Optional<Manifest.Topic> now =
              Optional.ofNullable(newer.topics().get(name))
                  .filter(topic -> topic.id().equals(before.id()));
          var partitions = now.map(Manifest.Topic::partitions).orElse(List.of());
          if (before.records() > 0
              && hasHistory(before)
              && now.filter(Loss::hasHistory).isEmpty()) {
            losses.add(new Loss(name, ""));
          }
          for (String group : before.groups()) {
            if (hasLost(group, before.partitions(), partitions)) {
              losses.add(new Loss(name, group));
            }
          }
        });
    return losses;
  }

  /** If no group reads a topic, none of its records is finished, so all are saved. */
  static boolean hasHistory(Manifest.Topic topic) {
    return topic.whole() || topic.groups().isEmpty();
  }

  /** Returns whether a group had unread records, and they have expired, or the group is gone. */
  private static boolean hasLost(
      String group, List<Manifest.Partition> before, List<Manifest.Partition> now) {
    for (int i = 0; i < before.size(); i++) {
      long next = before.get(i).groups().getOrDefault(group, Long.MAX_VALUE);
      boolean isGone = i >= now.size() || !now.get(i).groups().containsKey(group);
      if (next < before.get(i).end()
          && (isGone || (now.get(i).lost().containsKey(group) && next < now.get(i).start()))) {
        return true;
      }
    }
    return false;
  }

  /** Continues "the last backup before ...". It is the same for all losses of a group. */
  String description() {
    return group.isEmpty()
        ? "topic %s stopped being saved whole".formatted(topic)
        : "group %s lost records, or it or its topic disappeared"
            .formatted(group.replaceAll("\\R", " "));
  }
}
