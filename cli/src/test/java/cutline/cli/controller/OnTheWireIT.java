package cutline.cli.controller;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Parser;
import cutline.bank.wire.BranchSnapshot;
import cutline.bank.wire.Incoming;
import cutline.bank.wire.Member;
import cutline.bank.wire.Reply;
import cutline.bank.wire.Request;
import cutline.cli.command.ExitCode;
import cutline.cli.controller.Wiretap.Seen;
import cutline.cli.testing.CommandResult;
import cutline.cli.testing.Program;
import cutline.cli.testing.SocketBank;
import cutline.runtime.wire.Entry;
import cutline.runtime.wire.Hello;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the bank's requirements against the traffic of three real branches and a controller. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OnTheWireIT {

  private static final List<String> NAMES = List.of("A", "B", "C");
  private static final int SNAPSHOTS = 4;

  private final Map<String, Program> branches = new TreeMap<>();
  private Wiretap tap;
  private Path file;
  private CommandResult controller;
  private List<Seen> traffic;

  @BeforeAll
  void runABank(@TempDir Path directory) throws Exception {
    tap = new Wiretap();
    for (String name : NAMES) {
      branches.put(name, Program.start(directory, "branch", name, "0"));
    }
    List<String> lines = new ArrayList<>();
    for (var branch : branches.entrySet()) {
      lines.add(
          branch.getKey() + " 127.0.0.1 " + tap.before(branch.getKey(), branch.getValue().port()));
    }
    file = Files.write(directory.resolve("branches.txt"), lines);
    controller = control(SNAPSHOTS);
    assertThat(controller.exitCode()).as("%s", controller).isZero();
    await()
        .atMost(SocketBank.TIMEOUT)
        .until(() ->
            tap.seen.stream().filter(each -> reply(each).hasReturnSnapshot()).count()
                == tap.seen.stream().filter(each -> request(each).hasRetrieveSnapshot()).count());
    traffic = List.copyOf(tap.seen);
  }

  private CommandResult control(int count) {
    return CommandResult.run(
        "controller",
        "3000",
        "" + file,
        "--count=" + count,
        "--interval=200ms",
        "--every=50ms",
        "--delay=0ms..500ms",
        "--timeout=1h");
  }

  @AfterAll
  void close() {
    branches.values().forEach(Program::close);
    tap.close();
  }

  @Test
  void eachBranchGetsItsBalanceAndAllBranches() {
    List<Seen> inits = where(each -> request(each).hasInitBranch());
    assertThat(inits).extracting(Seen::branch).containsAll(NAMES);
    for (Seen init : inits) {
      List<Member> members = request(init).getInitBranch().getMembersList();
      assertThat(members).extracting(Member::getName).isEqualTo(NAMES);
      assertThat(members).extracting(Member::getShare).containsOnly(1_000L);
    }
  }

  @Test
  void twoBranchesShareOneConnection() {
    // A starting branch's probes end with their answers. Any other answer accepts a connection.
    List<Integer> probes =
        where(each -> each.frame().getHello().getQuestion()).stream()
            .map(Seen::connection)
            .toList();
    assertThat(where(each -> probes.contains(each.connection())))
        .allMatch(each -> each.frame().hasHello() || each.frame().hasRefusal());
    assertThat(where(each -> !each.isToBranch() && each.frame().hasHello()))
        .filteredOn(each -> !probes.contains(each.connection()))
        .extracting(each -> Set.of(each.branch(), each.frame().getHello().getTo()))
        .containsExactlyInAnyOrder(Set.of("A", "B"), Set.of("A", "C"), Set.of("B", "C"));
    assertThat(where(each -> each.frame().hasEntry()).stream().map(Seen::connection).distinct())
        .hasSize(3);
  }

  @Test
  void eachSnapshotStartsAtOneBranch() {
    List<Seen> inits = where(each -> request(each).hasInitSnapshot());
    for (int i = 1; i < inits.size(); i++) {
      assertThat(Duration.ofNanos(inits.get(i).nanos() - decisions().get(i - 1).nanos()))
          .isGreaterThanOrEqualTo(Duration.ofMillis(200));
    }
    assertThat(inits)
        .hasSize(SNAPSHOTS)
        .extracting(Seen::branch)
        .isEqualTo(decisions().stream().map(Seen::branch).toList());
  }

  @Test
  void theInitiatorSendsTheFirstMarkerAndEveryChannelGetsOne() {
    for (Seen decision : decisions()) {
      List<String> channels =
          where(each -> isMarker(each, id(decision))).stream().map(this::channel).toList();
      assertThat(channels.getFirst()).startsWith(decision.branch());
      assertThat(channels).containsExactlyInAnyOrder("AB", "AC", "BA", "BC", "CA", "CB");
    }
  }

  @Test
  void eachPartMatchesTheTransfersBeforeTheMarkers() {
    long inFlight = 0;
    for (Seen answer : where(each -> reply(each).hasReturnSnapshot())) {
      String id = reply(answer).getReturnSnapshot().getSnapshot();
      long balance = 1_000;
      for (Incoming incoming : part(answer).getIncomingList()) {
        List<Long> paid = paidBeforeMarker(incoming.getFrom() + answer.branch(), id);
        int cut = paid.size() - incoming.getAmountsCount();
        assertThat(incoming.getAmountsList()).isEqualTo(paid.subList(cut, paid.size()));
        balance +=
            sum(paid.subList(0, cut))
                - sum(paidBeforeMarker(answer.branch() + incoming.getFrom(), id));
        inFlight += sum(incoming.getAmountsList());
      }
      assertThat(part(answer).getBalance()).isEqualTo(balance);
    }
    assertThat(inFlight).isPositive();
  }

  @Test
  void theControllerRetrievesEveryPartAfterTheDecision() {
    for (Seen decision : decisions()) {
      assertThat(
              where(each -> request(each).getRetrieveSnapshot().getSnapshot().equals(id(decision))))
          .allMatch(each -> traffic.indexOf(each) > traffic.indexOf(decision))
          .extracting(Seen::branch)
          .containsExactlyInAnyOrderElementsOf(NAMES);
      assertThat(where(each -> reply(each).getReturnSnapshot().getSnapshot().equals(id(decision))))
          .extracting(each -> part(each).getName())
          .containsExactlyInAnyOrderElementsOf(NAMES);
    }
  }

  @Test
  void thePrintedAmountsAddUpToTheTotal() {
    Pattern amount = Pattern.compile("(?<=has \\$)[\\d,]+|(?<=\\$)[\\d,]+(?= from)");
    assertThat(controller.out().split("(?=Snapshot)", -1))
        .hasSize(SNAPSHOTS)
        .allSatisfy(text ->
            assertThat(
                    amount
                        .matcher(text)
                        .results()
                        .mapToLong(found -> Long.parseLong(found.group().replace(",", "")))
                        .sum())
                .isEqualTo(3_000));
  }

  @Test
  void partsThatDifferAreNotExactEvenIfTheyAddUp() {
    tap.filter =
        each -> {
          if (!reply(each).hasReturnSnapshot() || each.branch().equals("A")) {
            return each.frame();
          }
          BranchSnapshot.Builder part = part(each).toBuilder();
          part.setBalance(part.getBalance() + (each.branch().equals("B") ? 1 : -1));
          Reply.Builder changed = reply(each).toBuilder();
          changed.getReturnSnapshotBuilder().setData(part.build().toByteString());
          return each.frame().toBuilder().setControl(changed.build().toByteString()).build();
        };
    CommandResult result = control(1);
    assertThat(result.out()).contains("✗ what B, C returned differs").doesNotContain("✓");
    assertThat(result.exitCode()).isEqualTo(ExitCode.INCONSISTENT);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  @Timeout(60)
  void aBranchMayDieBetweenTheDecisionAndTheRetrieval() {
    tap.filter =
        each -> {
          if (request(each).hasRetrieveSnapshot() && each.branch().equals("C")) {
            requireNonNull(branches.get("C")).process().destroyForcibly();
            return null;
          }
          return each.frame();
        };
    CommandResult result = control(1);
    assertThat(result.out()).endsWith("$3,000  ✓ exact\n");
    assertThat(result.err()).containsOnlyOnce("C, so the copy that");
    assertThat(result.exitCode()).isZero();
  }

  private List<Seen> where(Predicate<Seen> condition) {
    return traffic.stream().filter(condition).toList();
  }

  private List<Seen> decisions() {
    List<Seen> decisions = where(each -> reply(each).hasSnapshotDecided());
    assertThat(decisions).hasSize(SNAPSHOTS);
    return decisions;
  }

  /** Returns the names of an entry's sender and receiver, such as "AB". */
  private String channel(Seen entry) {
    Hello hello =
        where(each ->
                each.connection() == entry.connection() && each.isToBranch() == entry.isToBranch())
            .getFirst()
            .frame()
            .getHello();
    return hello.getFrom() + hello.getTo();
  }

  private List<Long> paidBeforeMarker(String channel, String id) {
    return where(each -> each.frame().hasEntry() && channel(each).equals(channel)).stream()
        .takeWhile(each -> !isMarker(each, id))
        .map(each -> each.frame().getEntry())
        .filter(Entry::hasMessage)
        .map(entry -> parse(cutline.bank.wire.Transfer.parser(), entry.getMessage()).getAmount())
        .toList();
  }

  private static boolean isMarker(Seen seen, String id) {
    var snapshot = seen.frame().getEntry().getMarker().getSnapshot();
    return id.equals(
        "%s.%d.%d"
            .formatted(snapshot.getInitiator(), snapshot.getIncarnation(), snapshot.getNumber()));
  }

  private static long sum(List<Long> amounts) {
    return amounts.stream().mapToLong(Long::longValue).sum();
  }

  private static String id(Seen decision) {
    return reply(decision).getSnapshotDecided().getSnapshot();
  }

  private static Request request(Seen seen) {
    return parse(
        Request.parser(), seen.isToBranch() ? seen.frame().getControl() : ByteString.EMPTY);
  }

  private static Reply reply(Seen seen) {
    return parse(Reply.parser(), seen.isToBranch() ? ByteString.EMPTY : seen.frame().getControl());
  }

  private static BranchSnapshot part(Seen answer) {
    return parse(BranchSnapshot.parser(), reply(answer).getReturnSnapshot().getData());
  }

  private static <T> T parse(Parser<T> parser, ByteString bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
