package cutline.bank.config;

import cutline.bank.domain.Bank;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the members that a file lists. Rejects repeated names and addresses, and lists that are
 * too long.
 */
final class MemberList {

  /**
   * Maximum total length of all names and hosts, in bytes. The limit ensures that a list of members
   * fits into one message. Names count twice, because a status lists both members and peers.
   */
  private static final int MAX_TOGETHER = 48 * 1024;

  private final List<Member> members = new ArrayList<>();
  private final Map<String, Integer> lines = new HashMap<>();

  void add(String where, int line, Member member) throws ConfigurationException {
    once("the name " + member.name(), where, line);
    once("the address %s %d".formatted(member.host(), member.port()), where, line);
    members.add(member);
  }

  private void once(String what, String where, int line) throws ConfigurationException {
    Integer earlier = lines.putIfAbsent(what, line);
    if (earlier != null) {
      throw new ConfigurationException(
          "%s: %s was already used on line %d".formatted(where, what, earlier));
    }
  }

  List<Member> all(String where) throws ConfigurationException {
    if (members.size() > Bank.MAX_MEMBERS) {
      throw new ConfigurationException(
          "%s: found %d members, but the maximum is %d"
              .formatted(where, members.size(), Bank.MAX_MEMBERS));
    }
    int together = 0;
    for (Member member : members) {
      together += (member.name().repeat(2) + member.host()).getBytes(StandardCharsets.UTF_8).length;
    }
    if (together > MAX_TOGETHER) {
      throw new ConfigurationException(
          where + ": all names and hosts together are longer than 48 KiB (names count twice)");
    }
    return members;
  }
}
