package shards;

import cutline.api.Application;
import cutline.api.Context;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import shards.Message.Join;
import shards.Message.Move;
import shards.Message.Payment;

/**
 * The accounts of one node. Each account is opened at its home node, which is part of its id, as in
 * {@code A-1}. Payments go there. A node that gives an account away remembers the new owner, and
 * forwards the payments, so no other node needs to learn about the move.
 */
public final class Shard implements Application<Boolean, Message> {

  static final List<String> INITIAL_MEMBERS = List.of("A", "B");
  static final List<String> IDS =
      INITIAL_MEMBERS.stream()
          .flatMap(home -> IntStream.rangeClosed(1, 6).mapToObj(number -> home + "-" + number))
          .toList();
  static final long OPENING_BALANCE = 100;
  static final Duration CLEARING_DELAY = Duration.ofSeconds(5);

  private final String name;
  private final List<String> members;
  private boolean hasStarted;

  Shard(String name, List<String> members) {
    this.name = name;
    this.members = members;
  }

  /**
   * Opens an initial member's accounts, or asks the others for a share. A new node runs no call
   * until all others know it, so they can answer.
   */
  void startOnce(Context<Message> context) {
    if (hasStarted) {
      return;
    }
    hasStarted = true;
    if (INITIAL_MEMBERS.contains(name)) {
      IDS.stream()
          .filter(id -> home(id).equals(name))
          .forEach(id -> put(id, new Account(OPENING_BALANCE, 0, null), context));
    } else {
      members.stream()
          .filter(member -> !member.equals(name))
          .forEach(member -> context.send(member, new Join(members.size())));
    }
  }

  /** Pays from one of this node's accounts. Returns false if it isn't here, or lacks the money. */
  boolean pay(String from, String to, long dollars, Context<Message> context) {
    if (!IDS.contains(to) || dollars <= 0) {
      throw new IllegalArgumentException("can't pay $%d to %s".formatted(dollars, to));
    }
    Account payer = accounts(context).get(from);
    if (payer == null || payer.available() < dollars) {
      return false;
    }
    put(from, new Account(payer.available() - dollars, payer.pending(), payer.clearsAt()), context);
    route(new Payment(to, dollars), context);
    return true;
  }

  /** Stands in for a client. */
  void payAtRandom(Random random, Context<Message> context) {
    startOnce(context);
    List<String> own = List.copyOf(accounts(context).keySet());
    if (!own.isEmpty()) {
      String from = own.get(random.nextInt(own.size()));
      pay(from, IDS.get(random.nextInt(IDS.size())), 1 + random.nextInt(5), context);
    }
  }

  @Override
  public void deliver(String from, Message message, Context<Message> context) {
    startOnce(context); // A payment may arrive before this node's first call.
    switch (message) {
      case Payment payment -> route(payment, context);
      case Join(int nodes) -> {
        List<String> own = List.copyOf(accounts(context).keySet());
        own.subList(0, own.size() / nodes).forEach(id -> move(id, from, context));
      }
      case Move(String id, Account account) -> put(id, account, context);
    }
  }

  private void route(Payment payment, Context<Message> context) {
    String id = payment.to();
    Account payee = accounts(context).get(id);
    if (payee != null) {
      Instant due = payee.pending() > 0 ? payee.clearsAt() : context.now().plus(CLEARING_DELAY);
      long pending = Math.addExact(payee.pending(), payment.dollars());
      put(id, new Account(payee.available(), pending, due), context);
    } else if (moved(context).containsKey(id)) {
      // Messages to a node keep their order, so the payment arrives after the account.
      context.send(moved(context).get(id), payment);
    } else {
      context.send(home(id), payment);
    }
  }

  /** All of this is one commit, so the account and its timer are either here or in flight. */
  private static void move(String id, String to, Context<Message> context) {
    context.send(to, new Move(id, accounts(context).remove(id)));
    context.cancelTimer(id);
    moved(context).put(id, to);
  }

  private static void put(String id, Account account, Context<Message> context) {
    accounts(context).put(id, account);
    if (account.pending() > 0) {
      context.setTimer(id, account.clearsAt());
    }
  }

  @Override
  public void onTimer(String id, Context<Message> context) {
    put(id, new Account(accounts(context).get(id).total(), 0, null), context);
  }

  private static String home(String id) {
    return id.substring(0, id.indexOf('-'));
  }

  private static Map<String, Account> accounts(Context<Message> context) {
    return context.keyedState("accounts", Account.class);
  }

  /** For each account that this node has given away, the node that got it. */
  private static Map<String, String> moved(Context<Message> context) {
    return context.keyedState("moved", String.class);
  }

  @Override
  public Boolean capture() {
    return hasStarted;
  }

  @Override
  public void restore(Boolean state) {
    hasStarted = state;
  }
}
