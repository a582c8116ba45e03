package cutline.bank.config;

import cutline.bank.domain.Bank;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.TrafficSettings;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.Topology;
import cutline.runtime.listener.TaggedId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A bank and the addresses of its members. {@code id} has 32 hexadecimal digits. {@code members}
 * and {@code bank} must list the same names in the same order. {@code origin} names the snapshot
 * that the bank was started from; empty if there is none.
 */
public record BankDefinition(
    String id,
    List<Member> members,
    Bank bank,
    TrafficSettings traffic,
    ChannelOrder order,
    String origin) {

  public BankDefinition {
    requireValid(members);
    if (!id.matches("[0-9a-f]{32}")) {
      throw new IllegalArgumentException("the bank's id is not 32 hexadecimal digits");
    }
    if (!bank.names().equals(names(members))) {
      throw new IllegalArgumentException(
          "the bank's members are %s, not %s".formatted(bank.names(), names(members)));
    }
  }

  /**
   * Returns a new bank with a random id, whose branches share {@code total} dollars equally.
   *
   * @throws IllegalArgumentException if the total is negative, two members have the same name, or
   *     there aren't 1 to {@link Bank#MAX_MEMBERS} members
   */
  public static BankDefinition ofBranches(
      long total, List<Member> members, TrafficSettings traffic) {
    requireValid(members);
    SecureRandom random = new SecureRandom();
    List<Long> shares = Bank.shares(total, members.size());
    return new BankDefinition(
        "%016x%016x".formatted(random.nextLong(), random.nextLong()),
        members,
        bank(Bank.Mode.CONTROLLER, members, shares),
        traffic,
        ChannelOrder.FIFO,
        "");
  }

  /** Returns a bank of clients. {@code balances} are in dollars, in the order of the members. */
  public static BankDefinition ofClients(
      List<Member> members, List<Long> balances, TrafficSettings traffic) {
    requireValid(members);
    Bank bank = bank(Bank.Mode.CLIENTS, members, balances);
    return new BankDefinition(idOfClients(bank), members, bank, traffic, ChannelOrder.FIFO, "");
  }

  public BankDefinition withOrder(ChannelOrder promised) {
    return new BankDefinition(id, members, bank, traffic, promised, origin);
  }

  public BankDefinition withId(String adopted) {
    return new BankDefinition(adopted, members, bank, traffic, order, origin);
  }

  /**
   * Returns this bank with the addresses and the traffic of {@code newer}, which has no {@link
   * #difference}.
   */
  public BankDefinition withSettingsOf(BankDefinition newer) {
    return new BankDefinition(id, newer.members(names()), bank, newer.traffic, order, origin);
  }

  /**
   * Returns this bank as if its file had listed the branches in this order, which decides who gets
   * the remainder of the total. Other names change nothing.
   */
  public BankDefinition inOrder(List<String> names) {
    if (!origin.isEmpty() || names.size() != members.size() || !names.containsAll(names())) {
      return this;
    }
    return ofBranches(total(), members(names), traffic).withId(id).withOrder(order);
  }

  private List<Member> members(List<String> names) {
    return names.stream().map(name -> members.get(names().indexOf(name))).toList();
  }

  /** Says why {@code wanted} can't describe this bank. Ids, addresses and traffic don't count. */
  public Optional<String> difference(BankDefinition wanted) {
    if (total() != wanted.total()) {
      return Optional.of(
          String.format(Locale.ROOT, "this bank holds $%,d, not $%,d", total(), wanted.total()));
    }
    for (String name : names()) {
      if (!wanted.names().contains(name)) {
        return Optional.of("this bank also has a branch " + name);
      }
    }
    for (String name : wanted.names()) {
      if (!names().contains(name)) {
        return Optional.of("this bank has no branch " + name);
      }
    }
    if (!origin.equals(wanted.origin)) {
      return Optional.of(
          origin.isEmpty()
              ? "this bank wasn't started from a snapshot"
              : "this bank was started from snapshot " + origin);
    }
    return bank.equals(wanted.bank)
        ? Optional.empty()
        : Optional.of("this bank started with different balances");
  }

  /**
   * Returns a new bank whose branches start with their money from a snapshot of another bank,
   * including the money in flight to them. A branch that isn't in the snapshot starts with $0.
   *
   * @param saved a complete and consistent snapshot
   * @param heirs for each branch that leaves, the branch that gets its money
   * @throws IllegalArgumentException if money would be lost or created; the message says why
   */
  public BankDefinition from(BankSnapshot saved, Map<String, String> heirs) {
    SnapshotId id = Objects.requireNonNull(saved.snapshot().id());
    if (saved.expected() != total()) {
      throw new IllegalArgumentException(
          String.format(
              Locale.ROOT, "snapshot %s holds $%,d, not $%,d", id, saved.expected(), total()));
    }
    Map<String, Long> money = new TreeMap<>();
    saved.snapshot().states().forEach((name, state) -> money.put(name, state.balance()));
    saved
        .snapshot()
        .channels()
        .forEach((channel, transfers) ->
            money.merge(channel.to(), BankSnapshot.sum(transfers).longValueExact(), Long::sum));
    heirs.forEach((leaving, heir) -> {
      if (names().contains(leaving) || !money.containsKey(leaving)) {
        throw new IllegalArgumentException(
            "%s can't have an heir: only a branch that is in the snapshot but not in the new bank can"
                .formatted(leaving));
      }
      if (!names().contains(heir)) {
        throw new IllegalArgumentException(
            "the heir %s is not one of the new branches %s".formatted(heir, names()));
      }
      money.merge(heir, Objects.requireNonNull(money.remove(leaving)), Long::sum);
    });
    money.forEach((name, dollars) -> {
      if (!names().contains(name)) {
        throw new MissingHeirException(name, dollars, id);
      }
    });
    return withOrigin(
        new TaggedId(saved.tag(), id).toString(),
        names().stream().map(name -> money.getOrDefault(name, 0L)).toList());
  }

  /** Returns this bank with other opening balances, which come from the named snapshot. */
  public BankDefinition withOrigin(String snapshot, List<Long> balances) {
    return new BankDefinition(
        id, members, bank(bank.mode(), members, balances), traffic, order, snapshot);
  }

  private static Bank bank(Bank.Mode mode, List<Member> members, List<Long> balances) {
    LinkedHashMap<String, Long> opening = new LinkedHashMap<>();
    for (int member = 0; member < members.size(); member++) {
      opening.put(members.get(member).name(), balances.get(member));
    }
    return new Bank(mode, opening);
  }

  private static void requireValid(List<Member> members) {
    if (members.isEmpty() || members.size() > Bank.MAX_MEMBERS) {
      throw new IllegalArgumentException(
          "%d branches, but a bank can have 1 to %d".formatted(members.size(), Bank.MAX_MEMBERS));
    }
    if (new HashSet<>(names(members)).size() < members.size()) {
      throw new IllegalArgumentException("two branches have the same name");
    }
  }

  private static List<String> names(List<Member> members) {
    return members.stream().map(Member::name).toList();
  }

  /** Clients have no controller that could draw an id, so each derives it from their file. */
  private static String idOfClients(Bank bank) {
    StringBuilder text = new StringBuilder("clients\n");
    new TreeMap<>(bank.openingBalances())
        .forEach((name, balance) -> text.append("%s %d\n".formatted(name, balance)));
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256")
              .digest(text.toString().getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 16);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }

  /** Thrown if a branch's money would be lost, because the branch has left without an heir. */
  public static final class MissingHeirException extends IllegalArgumentException {

    private static final long serialVersionUID = 1L;

    private final String branch;

    private MissingHeirException(String branch, long dollars, SnapshotId id) {
      super(
          String.format(
              Locale.ROOT,
              "%s has $%,d in snapshot %s, but is not in the new bank",
              branch,
              dollars,
              id));
      this.branch = branch;
    }

    public String branch() {
      return branch;
    }
  }

  /** Returns the bank's total, in dollars. */
  public long total() {
    return bank.total();
  }

  public List<String> names() {
    return bank.names();
  }

  public Topology topology() {
    return Topology.complete(names(), order);
  }

  public BankAddress address() {
    return new BankAddress(id(), total(), members, order);
  }

  /** Returns a member's opening balance, in dollars. */
  public long share(String name) {
    return bank.openingBalance(name);
  }
}
