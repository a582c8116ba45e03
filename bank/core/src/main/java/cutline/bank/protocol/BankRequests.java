package cutline.bank.protocol;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.TransferSchedule;
import cutline.bank.wire.InitBranch;
import cutline.bank.wire.Request;
import cutline.bank.wire.Traffic;
import cutline.core.ChannelOrder;
import cutline.runtime.encoding.MalformedException;
import cutline.runtime.encoding.Untrusted;
import java.time.Duration;
import java.util.List;

/** Builds and reads the requests in {@code bank.proto}, which a controller sends to a member. */
public final class BankRequests {

  private static final int MAX_ID = 200;

  private BankRequests() {}

  public static Request parse(byte[] bytes) throws MalformedException {
    Request request = Untrusted.parse(Request.parser(), bytes);
    if (request.getKindCase() == Request.KindCase.KIND_NOT_SET) {
      throw new MalformedException("a request of an unknown kind");
    }
    // Replies repeat the ids from a request, so a very long id would make a reply too large for a
    // frame.
    if (request.getInitSnapshot().getRequest().length() > MAX_ID
        || request.getRestoreSnapshot().getRequest().length() > MAX_ID
        || request.getRestoreSnapshot().getSnapshot().length() > MAX_ID
        || request.getRetrieveSnapshot().getSnapshot().length() > MAX_ID) {
      throw new MalformedException("an id is longer than " + MAX_ID + " characters");
    }
    return request;
  }

  /**
   * Returns what a refusal of this request names as its subject; empty if the request has no id.
   */
  public static String subject(Request request) {
    return switch (request.getKindCase()) {
      case INIT_SNAPSHOT -> request.getInitSnapshot().getRequest();
      case RESTORE_SNAPSHOT -> request.getRestoreSnapshot().getRequest();
      default -> request.getRetrieveSnapshot().getSnapshot();
    };
  }

  /** Returns the message that gives the branch {@code you} its balance and the list of branches. */
  public static InitBranch initBranch(BankDefinition bank, String you) {
    return InitBranch.newBuilder()
        .setBank(bank.id())
        .setYou(you)
        .setTotal(bank.total())
        .addAllMembers(members(bank))
        .setOrigin(bank.origin())
        .setTraffic(traffic(bank.traffic()))
        .setNonFifo(isNonFifo(bank.order()))
        .build();
  }

  /** Returns the bank that an {@link #initBranch} message describes, if that bank is possible. */
  public static BankDefinition bank(InitBranch request) throws MalformedException {
    // A value above 1 in this reserved field would give the balances another meaning.
    if (request.getUnknownFields().getField(6).getVarintList().stream().anyMatch(n -> n > 1)) {
      throw new MalformedException("a branch can have only one balance");
    }
    List<Long> shares =
        request.getMembersList().stream().map(cutline.bank.wire.Member::getShare).toList();
    BankDefinition bank;
    try {
      List<Member> members = members(request.getMembersList());
      bank =
          BankDefinition.ofBranches(request.getTotal(), members, traffic(request.getTraffic()))
              .withOrder(order(request.getNonFifo()))
              .withId(request.getBank());
      if (!request.getOrigin().isEmpty()) {
        bank = bank.withOrigin(request.getOrigin(), shares);
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedException(String.valueOf(e.getMessage()), e);
    }
    if (!bank.names().contains(request.getYou())) {
      throw new MalformedException(request.getYou() + " is not one of the branches");
    }
    if (request.getTotal() != bank.total()
        || !shares.equals(bank.names().stream().map(bank::share).toList())) {
      throw new MalformedException("the shares don't match the bank's total and branches");
    }
    return bank;
  }

  public static List<cutline.bank.wire.Member> members(BankDefinition bank) {
    return bank.members().stream().map(member -> member(bank, member)).toList();
  }

  /** Throws an {@link IllegalArgumentException} if a name or an address is invalid. */
  public static List<Member> members(List<cutline.bank.wire.Member> listed) {
    return listed.stream()
        .map(each -> new Member(each.getName(), each.getHost(), each.getPort()))
        .toList();
  }

  private static cutline.bank.wire.Member member(BankDefinition bank, Member member) {
    return cutline.bank.wire.Member.newBuilder()
        .setName(member.name())
        .setHost(member.host())
        .setPort(member.port())
        .setShare(bank.share(member.name()))
        .build();
  }

  private static Traffic traffic(TrafficSettings traffic) {
    Traffic.Builder message =
        Traffic.newBuilder()
            .setEveryNanos(traffic.schedule().every().toNanos())
            .setDelayMinNanos(traffic.delay().min().toNanos())
            .setDelayMaxNanos(traffic.delay().max().toNanos())
            .setMaxAmount(traffic.maxAmount())
            .setSeed(traffic.seed());
    if (traffic.schedule() instanceof TransferSchedule.Regular regular) {
      message.setProbability(regular.probability());
    }
    return message.build();
  }

  private static TrafficSettings traffic(Traffic message) {
    Duration every = Duration.ofNanos(message.getEveryNanos());
    return new TrafficSettings(
        message.hasProbability()
            ? new TransferSchedule.Regular(every, message.getProbability())
            : new TransferSchedule.Irregular(every),
        new DurationRange(
            Duration.ofNanos(message.getDelayMinNanos()),
            Duration.ofNanos(message.getDelayMaxNanos())),
        message.getMaxAmount(),
        message.getSeed());
  }

  public static boolean isNonFifo(ChannelOrder order) {
    return order == ChannelOrder.NON_FIFO;
  }

  public static ChannelOrder order(boolean isNonFifo) {
    return isNonFifo ? ChannelOrder.NON_FIFO : ChannelOrder.FIFO;
  }
}
