package cutline.bank.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.UnknownFieldSet;
import cutline.bank.domain.BankSnapshot;
import cutline.bank.domain.BranchState;
import cutline.bank.domain.DurationRange;
import cutline.bank.domain.TrafficSettings;
import cutline.bank.domain.Transfer;
import cutline.bank.domain.TransferSchedule;
import cutline.bank.protocol.BankRequests;
import cutline.bank.wire.InitBranch;
import cutline.core.Channel;
import cutline.core.ChannelOrder;
import cutline.core.SnapshotId;
import cutline.core.SnapshotResult;
import cutline.core.SnapshotStatus;
import cutline.runtime.encoding.MalformedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class BankDefinitionTest {

  static final TrafficSettings TRAFFIC =
      TrafficSettings.irregular(
          Duration.ofMillis(200),
          new DurationRange(Duration.ofMillis(1), Duration.ofMillis(500)),
          100,
          -7);
  private static final List<Member> MEMBERS =
      List.of(
          new Member("A", "127.0.0.1", 9091),
          new Member("Ü", "café.example", 65_535),
          new Member("C", "::1", 1));
  static final BankDefinition BANK = BankDefinition.ofBranches(4_001, MEMBERS, TRAFFIC);

  /** A snapshot of the branches A and X, with $1 in flight to X. */
  private static BankSnapshot snapshot(long number) {
    SnapshotResult<BranchState, Transfer> result =
        new SnapshotResult<>(
            new SnapshotId("A", 1, number),
            "A",
            SnapshotStatus.COMPLETE,
            null,
            new TreeMap<>(Map.of("A", new BranchState(3_000), "X", new BranchState(1_000))),
            new TreeMap<>(Map.of(new Channel("A", "X"), List.of(new Transfer(1)))),
            2);
    return new BankSnapshot(result, 4_001, Instant.EPOCH, Duration.ZERO, 0);
  }

  @Test
  void aBankFromASnapshotHasTheSameTotalButIsAnotherBank() throws Exception {
    BankDefinition next = BANK.from(snapshot(1), Map.of("X", "C"));
    assertThat(next.bank().openingBalances()).isEqualTo(Map.of("A", 3_000L, "Ü", 0L, "C", 1_001L));
    assertThat(BankRequests.bank(BankRequests.initBranch(next, "C"))).isEqualTo(next);
    assertThat(
            List.of(
                BANK,
                BANK.from(snapshot(2), Map.of("X", "C")),
                BANK.from(snapshot(1), Map.of("X", "A"))))
        .allMatch(other -> next.difference(other).isPresent());
  }

  @Test
  void aBankFromASnapshotLosesNoMoney() {
    assertThatThrownBy(() -> BANK.from(snapshot(1), Map.of()))
        .hasMessageStartingWith("X has $1,001 in snapshot A.1.1, but is not in the new bank");
    assertThatThrownBy(() -> BANK.from(snapshot(1), Map.of("X", "Y")))
        .hasMessageStartingWith("the heir Y is not one of");
    assertThatThrownBy(() -> BANK.from(snapshot(1), Map.of("A", "C")))
        .hasMessageStartingWith("A can't have an heir");
    assertThatThrownBy(
            () -> BankDefinition.ofBranches(5, MEMBERS, TRAFFIC).from(snapshot(1), Map.of()))
        .hasMessage("snapshot A.1.1 holds $4,001, not $5");
  }

  @Test
  void theChannelOrderIsNotPartOfTheId() throws Exception {
    BankDefinition unordered = BANK.withOrder(ChannelOrder.NON_FIFO);
    assertThat(unordered.id()).isEqualTo(BANK.id());
    assertThat(unordered.topology().order()).isEqualTo(ChannelOrder.NON_FIFO);
    assertThat(unordered.address().order()).isEqualTo(ChannelOrder.NON_FIFO);
    assertThat(BankRequests.bank(BankRequests.initBranch(unordered, "C"))).isEqualTo(unordered);
    assertThat(BANK.topology().order()).isEqualTo(ChannelOrder.FIFO);
    assertThat(
            BankRequests.bank(
                BankRequests.initBranch(unordered, "C").toBuilder().clearNonFifo().build()))
        .isEqualTo(BANK);
  }

  @Test
  void eachNewBankHasItsOwnId() {
    assertThat(BankDefinition.ofBranches(4_001, MEMBERS, TRAFFIC).id()).isNotEqualTo(BANK.id());
  }

  @Test
  void sharesFollowTheOrderOfTheMembers() {
    assertThat(BANK.share("A")).isEqualTo(1_334);
    assertThat(BANK.share("Ü")).isEqualTo(1_334);
    assertThat(BANK.share("C")).isEqualTo(1_333);
    assertThat(BANK.topology().names()).containsExactly("A", "C", "Ü");
  }

  /** The id is the first half of SHA-256("clients\nA 5\nC 0\nÜ 7\n"). */
  @Test
  void theIdOfClientsIsADigestOfNamesAndOpeningBalances() {
    BankDefinition clients = BankDefinition.ofClients(MEMBERS, List.of(5L, 7L, 0L), TRAFFIC);
    assertThat(clients.id()).isEqualTo("71b5af08c278c0f28ec69e92efa6797a");
    assertThat(clients.total()).isEqualTo(12);
    List<Member> moved =
        List.of(new Member("C", "::2", 7), MEMBERS.get(1), new Member("A", "elsewhere", 8));
    assertThat(BankDefinition.ofClients(moved, List.of(0L, 7L, 5L), TRAFFIC).id())
        .isEqualTo(clients.id());
    assertThat(BankDefinition.ofClients(MEMBERS, List.of(5L, 6L, 1L), TRAFFIC).id())
        .isNotEqualTo(clients.id());
  }

  @Test
  void aRegularScheduleIsInTheRequest() throws Exception {
    TrafficSettings regular =
        new TrafficSettings(
            new TransferSchedule.Regular(Duration.ofSeconds(3), 0.25), TRAFFIC.delay(), 100, 1);
    BankDefinition bank = BankDefinition.ofBranches(4_001, MEMBERS, regular);
    assertThat(BankRequests.bank(BankRequests.initBranch(bank, "C"))).isEqualTo(bank);
  }

  @Test
  void aRequestDescribesTheWholeBank() throws Exception {
    for (String name : BANK.names()) {
      InitBranch request = InitBranch.parseFrom(BankRequests.initBranch(BANK, name).toByteArray());
      assertThat(request.getYou()).isEqualTo(name);
      assertThat(BankRequests.bank(request)).isEqualTo(BANK);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource
  void contradictoryRequestsAreRejected(
      String name, String why, Consumer<InitBranch.Builder> change) {
    InitBranch.Builder request = BankRequests.initBranch(BANK, "C").toBuilder();
    change.accept(request);
    assertThatThrownBy(() -> BankRequests.bank(request.build()))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining(why);
  }

  static Stream<Arguments> contradictoryRequestsAreRejected() {
    String unfit = "the shares don't match the bank's total and branches";
    return Stream.of(
        change("no id", "not 32 hexadecimal digits", r -> r.clearBank()),
        change("another total", unfit, r -> r.setTotal(4_000)),
        change("a negative total", "can't split $-1 among 3 branches", r -> r.setTotal(-1)),
        change(
            "several balances",
            "a branch can have only one balance",
            r -> r.setUnknownFields(UnknownFieldSet.newBuilder().mergeVarintField(6, 2).build())),
        change("a share too high", unfit, r -> r.getMembersBuilder(0).setShare(1_335)),
        change("a negative share", unfit, r -> r.getMembersBuilder(2).setShare(-1)),
        change("the highest share", unfit, r -> r.getMembersBuilder(2).setShare(Long.MAX_VALUE)),
        change("a stranger", "X is not one of the branches", r -> r.setYou("X")),
        change("nobody", " is not one of the branches", r -> r.clearYou()),
        change("no branch", "0 branches, but a bank can have 1 to 256", r -> r.clearMembers()),
        change("a branch less", unfit, r -> r.removeMembers(0)),
        change(
            "a branch twice",
            "two branches have the same name",
            r -> r.addMembers(r.getMembers(2))),
        change("another order", unfit, r -> r.addMembers(r.getMembers(0)).removeMembers(0)),
        change(
            "a wrong name",
            "'a b' is not a valid name",
            r -> r.getMembersBuilder(0).setName("a b")),
        change("no name", "'' is not a valid name", r -> r.getMembersBuilder(0).clearName()),
        change(
            "a long name",
            "is not a valid name",
            r -> r.getMembersBuilder(0).setName("a".repeat(65))),
        change("port 0", "port 0 is not", r -> r.getMembersBuilder(0).setPort(0)),
        change("port 65536", "port 65536 is not", r -> r.getMembersBuilder(0).setPort(65_536)),
        change("port 2^32-1", "port -1 is not", r -> r.getMembersBuilder(0).setPort(-1)),
        change("no host", "'' is not a host", r -> r.getMembersBuilder(0).clearHost()),
        change("a wrong host", "is not a host", r -> r.getMembersBuilder(0).setHost("a\nb")),
        change(
            "a long host", "is not a host", r -> r.getMembersBuilder(0).setHost("a".repeat(254))),
        change(
            "no traffic",
            "the largest transfer must be at least $1, not $0",
            r -> r.clearTraffic()),
        change(
            "amounts of 0",
            "the largest transfer must be at least $1, not $0",
            r -> r.getTrafficBuilder().setMaxAmount(0)),
        change(
            "time back",
            "transfers can't be made every PT-",
            r -> r.getTrafficBuilder().setEveryNanos(-1)),
        change(
            "too rare transfers",
            "transfers can't be made every PT",
            r -> r.getTrafficBuilder().setEveryNanos(Long.MAX_VALUE)),
        change(
            "a negative delay",
            "invalid durations: from PT-",
            r -> r.getTrafficBuilder().setDelayMinNanos(-1)),
        change(
            "a delay that ends before it starts",
            "invalid durations: from PT",
            r -> r.getTrafficBuilder().setDelayMinNanos(501_000_000)),
        change(
            "a delay for ever",
            "invalid durations: from PT",
            r -> r.getTrafficBuilder().setDelayMaxNanos(Long.MAX_VALUE)));
  }

  @Test
  void unknownFieldsAreAccepted() throws MalformedException {
    UnknownFieldSet later =
        UnknownFieldSet.newBuilder()
            .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();
    InitBranch.Builder request =
        BankRequests.initBranch(BANK, "C").toBuilder().setUnknownFields(later);
    request.getTrafficBuilder().setUnknownFields(later);
    assertThat(BankRequests.bank(request.build())).isEqualTo(BANK);
  }

  private static Arguments change(String name, String why, Consumer<InitBranch.Builder> change) {
    return Arguments.of(name, why, change);
  }

  /**
   * A bank with 5,000 branches would need 25 million channels, so the request must be rejected
   * before any channel is created.
   */
  @Test
  void tooManyBranchesAreRejectedEarly() throws MalformedException {
    InitBranch.Builder request = InitBranch.newBuilder().setYou("0").setTotal(1);
    request.getTrafficBuilder().setMaxAmount(1);
    for (int i = 0; i < 5_000; i++) {
      request.addMembersBuilder().setName("" + i).setHost("h").setPort(1);
    }
    assertThatThrownBy(() -> BankRequests.bank(request.build()))
        .isInstanceOf(MalformedException.class)
        .hasMessage("5000 branches, but a bank can have 1 to 256");
    List<Member> most =
        IntStream.range(0, 256).mapToObj(i -> new Member("B" + i, "h", i + 1)).toList();
    BankDefinition large = BankDefinition.ofBranches(Long.MAX_VALUE, most, TRAFFIC);
    assertThat(BankRequests.bank(BankRequests.initBranch(large, "B255"))).isEqualTo(large);
  }

  @Test
  void theLargestBankFitsIntoOneMessage() {
    List<Member> most =
        IntStream.rangeClosed(1, 256)
            .mapToObj(i -> new Member("B" + i, "h".repeat(180), i))
            .toList();
    BankDefinition bank = BankDefinition.ofBranches(Long.MAX_VALUE, most, TRAFFIC);
    assertThat(BankRequests.initBranch(bank, "B256").getSerializedSize()).isLessThan(60 * 1024);
  }
}
