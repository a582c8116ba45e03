package shards;

import cutline.api.GlobalSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import shards.Message.Move;
import shards.Message.Payment;

/**
 * What a snapshot says about the whole service.
 *
 * @param dollars all money, including the money in flight
 * @param accounts the ids of each node's accounts, and of those "in flight"
 */
record Audit(long dollars, SortedMap<String, List<String>> accounts) {

  static Audit of(GlobalSnapshot<Boolean, Message> snapshot) {
    long dollars = 0;
    SortedMap<String, List<String>> accounts = new TreeMap<>();
    for (String node : snapshot.states().keySet()) {
      var own = snapshot.keyedState(node, "accounts", Account.class);
      accounts.put(node, List.copyOf(own.keySet()));
      for (Account account : own.values()) {
        dollars = Math.addExact(dollars, account.total());
      }
    }
    for (var inFlight : snapshot.inFlight()) {
      if (inFlight.message() instanceof Payment payment) {
        dollars = Math.addExact(dollars, payment.dollars());
      } else if (inFlight.message() instanceof Move(String id, Account account)) {
        dollars = Math.addExact(dollars, account.total());
        accounts.computeIfAbsent("in flight", _ -> new ArrayList<>()).add(id);
      }
    }
    return new Audit(dollars, accounts);
  }
}
