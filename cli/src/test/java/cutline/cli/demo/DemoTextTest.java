package cutline.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.config.BankDefinition;
import cutline.bank.config.Member;
import cutline.bank.domain.BankSnapshot;
import cutline.cli.terminal.Colors;
import cutline.cli.testing.Snapshots;
import cutline.cli.testing.SocketBank;
import cutline.cli.text.Formats;
import cutline.cli.text.SnapshotText;
import cutline.console.log.Command;
import cutline.console.log.Notice;
import cutline.core.SnapshotStatus;
import cutline.operations.TransportProtocol;
import cutline.operations.remote.NaiveSumText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DemoTextTest {

  private static BankDefinition bank(long total, int branches) {
    List<Member> members =
        IntStream.range(0, branches)
            .mapToObj(i -> new Member(String.valueOf((char) ('A' + i)), "h", i + 1))
            .toList();
    return BankDefinition.ofBranches(total, members, SocketBank.TRAFFIC);
  }

  @Test
  void titleAndOpeningBalances() {
    assertThat(Formats.bankTitle(4, 4_000, 7, TransportProtocol.TCP))
        .isEqualTo("Bank of 4 branches · total $4,000 · seed 7");
    assertThat(Formats.bankTitle(4, 4_000, 7, TransportProtocol.UDP))
        .isEqualTo("Bank of 4 branches · total $4,000 · seed 7 · over UDP");
    assertThat(Formats.bankTitle(1, 0, -3, TransportProtocol.TCP))
        .isEqualTo("Bank of 1 branch · total $0 · seed -3");
    assertThat(DemoText.opening(bank(4_000, 4)))
        .containsExactly(" A $1,000   B $1,000   C $1,000   D $1,000   in flight $0");
    assertThat(DemoText.opening(bank(26_000_000, 26)))
        .hasSizeGreaterThan(4)
        .allMatch(line -> line.length() <= 80)
        .last()
        .asString()
        .endsWith("in flight $0");
    assertThat(DemoText.HELP).allMatch(line -> line.length() <= 80);
    assertThat(DemoText.KEYS).hasSizeLessThanOrEqualTo(80);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1655 | true | Naive sum  balances $3,655    ✗ $345 is missing",
        "2012 | false | Naive sum  balances $4,012    ✗ $12 too much",
        "2000 | true | Naive sum  balances $4,000    right: nothing was moving",
        "2000 | false | Naive sum  balances $4,000    right, but only by luck",
      })
  void naiveSumExplainsTheDifference(long balanceOfB, boolean isPaused, String line) {
    List<String> lines =
        NaiveSumText.lines(
            4_000,
            List.of("A", "B"),
            sorted(Map.of("A", 2_000L, "B", balanceOfB)),
            new TreeMap<>(),
            isPaused);
    assertThat(lines)
        .containsExactly(
            line, "  asked one after another, so moving money can be missed or counted twice");
    assertThat(lines).allMatch(each -> each.length() <= 80);
  }

  @Test
  void naiveSumNamesBranchesThatDidNotAnswer() {
    assertThat(
            NaiveSumText.lines(
                    4_000,
                    List.of("A", "B", "C"),
                    sorted(Map.of("A", 2_000L)),
                    sorted(Map.of("C", "killed")),
                    false)
                .getFirst())
        .isEqualTo("Naive sum  balances $2,000    ✗ no balance from B, C (killed)");
  }

  private static <T> SequencedMap<String, T> sorted(Map<String, T> map) {
    return new TreeMap<>(map);
  }

  @Test
  void successfulCommandsFromThePageAreShownInTheTerminal() {
    Command kill = new Command(Command.Kind.KILL, "C", null);
    assertThat(DemoText.lines(Notice.of(kill, true, "C killed.")))
        .containsExactly("From the page: C killed.");
    assertThat(DemoText.lines(Notice.of(kill, false, "C is already dead"))).isEmpty();
    assertThat(DemoText.lines(Notice.of("one\ntwo"))).containsExactly("one", "two");
  }

  @Test
  void aSnapshotThatHadToWaitNamesTheDeadBranch() {
    BankSnapshot exact = new Snapshots().balance("A", 4_000).complete(4_000);
    assertThat(DemoText.afterWait(exact, sorted(Map.of("C", Duration.ofMillis(6_400)))))
        .containsExactly("Snapshot A.1.7  total $4,000 ✓ exact   (C was dead for 6 s)");
    assertThat(DemoText.afterWait(exact, sorted(Map.of()))).isEqualTo(SnapshotText.lines(exact));
    BankSnapshot wrong = new Snapshots().balance("A", 3_000).complete(4_000);
    assertThat(DemoText.afterWait(wrong, sorted(Map.of("C", Duration.ZERO))))
        .isEqualTo(SnapshotText.lines(wrong));
    BankSnapshot none = new Snapshots().without(SnapshotStatus.INCOMPLETE, "no report from C");
    assertThat(DemoText.afterWait(none, sorted(Map.of("C", Duration.ZERO))))
        .containsExactly("Snapshot INCOMPLETE: no report from C. No total.");
  }

  @Test
  void wrapsSentencesButNotTables() {
    assertThat(Formats.wrapped("one two three", 7)).containsExactly("one two", "three");
    assertThat(Formats.wrapped("one two three", 8)).containsExactly("one two", "three");
    assertThat(Formats.wrapped("incomprehensible", 7)).containsExactly("incomprehensible");
    assertThat(Formats.wrapped("  one two three", 7)).containsExactly("  one two three");
    assertThat(Formats.wrapped("one two", 0)).containsExactly("one two");
  }

  @Test
  void colorsOnlyVerdicts() {
    Colors colors = Colors.of(Colors.When.always, Map.of(), false);
    assertThat(DemoText.colored("total 4,000  ✓ exact", colors))
        .isEqualTo("total 4,000  " + colors.good("✓ exact"));
    assertThat(DemoText.colored("balances $3,655 ✗ 345 missing of $4,000", colors))
        .isEqualTo("balances $3,655 " + colors.bad("✗ 345 missing of $4,000"));
    assertThat(DemoText.colored("A 3 $1 ✓ exact", Colors.NONE)).isEqualTo("A 3 $1 ✓ exact");
  }
}
