package cutline.backup.kafka;

import cutline.backup.model.BackupException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/**
 * A group that Kafka knows.
 *
 * @param topics the topics for which it has offsets or assigned members
 */
record ConsumerGroup(String name, Set<String> topics, boolean hasMembers, boolean isShareGroup) {

  private static final String OR_SKIP =
      " (if it may describe all of your own groups, set \"exclude\": {\"hiddenGroups\": true})";

  /**
   * Returns the cluster's groups that {@code isWanted} accepts. Hidden groups are those that the
   * user may not describe.
   */
  static List<ConsumerGroup> discover(Kafka kafka, Predicate<String> isWanted, boolean skipsHidden)
      throws BackupException, InterruptedException {
    // Without this ACL, Kafka silently leaves out the groups that the user may not describe.
    String acl = "Describe on the cluster, to find all consumer groups" + OR_SKIP;
    if (!skipsHidden
        && !Kafka.allows(
            kafka.get(kafka.cluster().authorizedOperations(), acl), AclOperation.DESCRIBE)) {
      throw Kafka.lacks(acl);
    }
    List<ConsumerGroup> groups = new ArrayList<>();
    for (GroupListing listing : kafka.get(kafka.admin().listGroups().all(), acl)) {
      try {
        if (isWanted.test(listing.groupId())) {
          groups.add(describe(kafka, listing));
        }
      } catch (BackupException e) {
        boolean hasExpired = e.getCause() instanceof GroupIdNotFoundException;
        if (!hasExpired && !(skipsHidden && e.getCause() instanceof AuthorizationException)) {
          throw e;
        }
      }
    }
    groups.sort(Comparator.comparing(ConsumerGroup::name));
    return groups;
  }

  private static ConsumerGroup describe(Kafka kafka, GroupListing listing)
      throws BackupException, InterruptedException {
    String name = listing.groupId();
    String acl = "Describe on group " + name + OR_SKIP;
    Admin admin = kafka.admin();
    boolean isShareGroup = listing.type().equals(Optional.of(GroupType.SHARE));
    boolean hasMembers = !listing.groupState().equals(Optional.of(GroupState.EMPTY));
    Set<TopicPartition> partitions = new HashSet<>();
    if (isShareGroup) {
      var offsets = admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()));
      kafka.get(offsets.all(), acl).values().forEach(each -> partitions.addAll(each.keySet()));
    } else {
      partitions.addAll(
          kafka
              .get(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata(), acl)
              .keySet());
    }
    if (hasMembers && listing.protocol().equals("consumer")) {
      for (var group : kafka.get(admin.describeConsumerGroups(List.of(name)).all(), acl).values()) {
        group.members().forEach(member -> partitions.addAll(member.assignment().topicPartitions()));
      }
    }
    Set<String> topics =
        partitions.stream()
            .map(TopicPartition::topic)
            .collect(Collectors.toCollection(TreeSet::new));
    return new ConsumerGroup(name, topics, hasMembers, isShareGroup);
  }
}
