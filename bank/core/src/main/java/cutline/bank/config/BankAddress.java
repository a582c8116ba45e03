package cutline.bank.config;

import cutline.core.ChannelOrder;
import cutline.trace.LogHeader;
import cutline.trace.ProcessNames;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What you need to find a running bank and to recognize it. {@code total} is in dollars. */
public record BankAddress(String id, long total, List<Member> members, ChannelOrder order) {

  public BankAddress {
    members = List.copyOf(members);
    List<String> names = members.stream().map(Member::name).toList();
    if (names.isEmpty() || new HashSet<>(names).size() < names.size()) {
      throw new IllegalArgumentException("a bank needs members with different names");
    }
    if (total < 0) {
      throw new IllegalArgumentException("a bank cannot hold $" + total);
    }
  }

  public List<String> names() {
    return members.stream().map(Member::name).toList();
  }

  public LogHeader logHeader() {
    return new LogHeader(id, new ProcessNames(names()), null, total, order);
  }

  /** Returns the unresolved address of each member, by name. */
  public Map<String, InetSocketAddress> sockets() {
    Map<String, InetSocketAddress> sockets = new TreeMap<>();
    for (Member member : members) {
      sockets.put(member.name(), InetSocketAddress.createUnresolved(member.host(), member.port()));
    }
    return sockets;
  }
}
