package cutline.chaos.growth;

import cutline.api.Application;
import cutline.api.Codec;
import cutline.api.Context;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds some of the accounts, and forwards payments to the others. The state is the node's own
 * cash: payments come out of it, and each account's timer pays a fee into it.
 */
final class Shard implements Application<Long, Shard.Message> {

  /** The initial member that opens all accounts, and so knows where each has gone next. */
  static final String HOME = "B";

  static final int ACCOUNTS = 10;
  static final long OPENING_BALANCE = 1_000;
  static final Codec<Long, Message> CODEC = Codec.json(Long.class, Message.class);

  /** {@code due} is the time of the account's timer, in milliseconds since 1970. */
  record Account(long balance, long due) {}

  /** Either the id of a payment of $1 to the account, or the account itself, which is moving. */
  record Message(String account, @Nullable String payment, @Nullable Account moving) {}

  private long cash;

  private static SortedMap<String, Account> accounts(Context<Message> context) {
    return context.keyedState("accounts", Account.class);
  }

  /** Returns the node to which this one has last moved each account. */
  private static SortedMap<String, String> routes(Context<Message> context) {
    return context.keyedState("routes", String.class);
  }

  void openAccounts(Context<Message> context) {
    for (int number = 0; number < ACCOUNTS; number++) {
      keep("" + number, new Account(OPENING_BALANCE, 0), context);
    }
  }

  private static void keep(String key, Account account, Context<Message> context) {
    accounts(context).put(key, account);
    context.setTimer(key, Instant.ofEpochMilli(account.due()));
  }

  void pay(String id, String account, Context<Message> context) {
    cash--;
    context.keyedState("paid", Integer.class).merge(id, 1, Integer::sum);
    deliver("", new Message(account, id, null), context);
  }

  /** Moves one of this node's accounts with its timer, unless the node has none. */
  void move(int choice, String to, Context<Message> context) {
    List<String> keys = List.copyOf(accounts(context).keySet());
    if (!keys.isEmpty()) {
      String key = keys.get(choice % keys.size());
      Account account = accounts(context).remove(key);
      context.cancelTimer(key);
      routes(context).put(key, to);
      context.send(to, new Message(key, null, account));
    }
  }

  @Override
  public void deliver(String from, Message message, Context<Message> context) {
    String key = message.account();
    Account account = accounts(context).get(key);
    if (message.moving() != null) {
      keep(key, message.moving(), context);
    } else if (account == null) {
      context.send(routes(context).getOrDefault(key, HOME), message);
    } else {
      accounts(context).put(key, new Account(account.balance() + 1, account.due()));
      context.keyedState("received", Integer.class).merge(message.payment(), 1, Integer::sum);
    }
  }

  @Override
  public void onTimer(String key, Context<Message> context) {
    Account account = accounts(context).get(key);
    if (account == null) {
      throw new IllegalStateException("the timer of account " + key + " has stayed behind");
    }
    cash++;
    context.keyedState("fees", Integer.class).merge(key, 1, Integer::sum);
    keep(key, new Account(account.balance() - 1, context.now().toEpochMilli() + 1_000), context);
  }

  @Override
  public Long capture() {
    return cash;
  }

  @Override
  public void restore(Long state) {
    cash = state;
  }
}
