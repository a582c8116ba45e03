package cutline.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.bank.wire.Status;
import cutline.cli.terminal.Colors;
import cutline.cli.testing.Statuses;
import cutline.core.ChannelOrder;
import cutline.operations.remote.BankStatus;
import cutline.operations.remote.StatusJson;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatusTextTest {

  private static String text(BankStatus status) {
    return String.join("\n", StatusText.lines(status, Colors.NONE)) + "\n";
  }

  @Test
  void showsMembersThatCannotBeReached() {
    assertThat(text(Statuses.mixed()))
        .isEqualTo(
            """
            Bank of 4 members · total $4,000
              member  address         state    balance   sent  received  connected  recording
              A       127.0.0.1:9091  started      808  1,234     1,199        2/3          0
              B       127.0.0.1:9092  paused       962     96       120        2/3          2
              C       127.0.0.1:9093  not reachable (nothing is listening at 127.0.0.1:9093)
              D       127.0.0.1:9094  waiting    1,000      0         0        2/3          0
            balances add up to $2,770 of $4,000, without C
            """);
  }

  @Test
  void showsMembersThatHaveNotPassedTheStartUpCheck() {
    BankStatus status =
        new Statuses(7)
            .says("A", Statuses.started(4, 0, 0, 0, 1).setCheck(Status.Check.STALE))
            .says("B", Statuses.started(3, 0, 0, 0, 1).setCheck(Status.Check.WAITING))
            .now();
    assertThat(text(status))
        .contains(":9091  stale  ", ":9092  waiting for peers  ", "A lacks its latest state");
    assertThat(StatusJson.line(status))
        .containsSubsequence(
            "\"state\":\"started\"",
            "\"check\":\"stale\"",
            "\"state\":\"started\"",
            "\"check\":\"waiting\"");
  }

  @Test
  void namesUdpInAddresses() {
    assertThat(text(new Statuses(7).over(ChannelOrder.NON_FIFO).isAway("A", "no answer").now()))
        .contains("  A       127.0.0.1:9091 (UDP)  not reachable (no answer)\n");
  }

  @Test
  void showsABankThatDoesNotAnswer() {
    assertThat(text(new Statuses(7).isAway("A", "no answer").now()))
        .isEqualTo(
            """
            Bank of 1 member · total $7
              member  address         state  balance  sent  received  connected  recording
              A       127.0.0.1:9091  not reachable (no answer)
            balances add up to $0 of $7, without A
            """);
  }

  @Test
  void namesMembersWithBlockedTransfers() {
    Status.Builder b = Statuses.started(1, 0, 3, 2, 2);
    b.getPeersBuilderList().forEach(peer -> peer.setMessagesBlocked(1));
    assertThat(text(new Statuses(7).says("B", b).now()))
        .contains("\nB has blocked 2 transfers; see its log\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "3655 | balances add up to $3,655 of $4,000: the rest is in flight, or the members"
            + " answered at different times; for an exact total, run `./cutline snapshot`",
        "4000 | balances add up to $4,000 of $4,000",
        "4010 | balances add up to $4,010 of $4,000: the members answered at different"
            + " times; for an exact total, run `./cutline snapshot`"
      })
  void explainsTheSumOfBalances(long sum, String line) {
    BankStatus status =
        new Statuses(4_000)
            .says("A", Statuses.started(sum - 1, 0, 0, 1, 1))
            .says("B", Statuses.started(1, 0, 0, 1, 1))
            .now();
    assertThat(StatusText.lines(status, Colors.NONE)).last().isEqualTo(line);
  }

  @Test
  void theSumMayExceedTheRangeOfALong() {
    BankStatus status =
        new Statuses(Long.MAX_VALUE)
            .says("A", Statuses.started(Long.MAX_VALUE, 0, 0, 1, 1))
            .says("B", Statuses.started(Long.MAX_VALUE, 0, 0, 1, 1))
            .now();
    assertThat(StatusText.lines(status, Colors.NONE))
        .last()
        .asString()
        .startsWith("balances add up to $18,446,744,073,709,551,614 of ");
  }

  @Test
  void colorsDoNotShiftColumns() {
    Colors on = Colors.of(Colors.When.always, Map.of(), true);
    String colored = String.join("\n", StatusText.lines(Statuses.mixed(), on)) + "\n";
    assertThat(colored)
        .contains(
            "\033[32mstarted\033[0m", "\033[33mpaused\033[0m", "\033[31m\033[1mnot reachable");
    assertThat(colored.replaceAll("\033\\[\\d*m", "")).isEqualTo(text(Statuses.mixed()));
  }

  @Test
  void printsTheStatusAsJson() {
    assertThat(StatusJson.line(Statuses.mixed()))
        .isEqualTo(
            """
            {"schema":"cutline.status/2","bank":"aade64b1881ed4f364a2075f52bbedd4","total":4000,"transport":"tcp","members":[\
            {"name":"A","host":"127.0.0.1","port":9091,"state":"started","balance":808,"sent":1234,"received":1199,"blocked":0,"connected":2,"peers":3,"openSnapshots":[],"reason":null,"check":null},\
            {"name":"B","host":"127.0.0.1","port":9092,"state":"paused","balance":962,"sent":96,"received":120,"blocked":0,"connected":2,"peers":3,"openSnapshots":["A.1.7","B.1.2"],"reason":null,"check":null},\
            {"name":"C","host":"127.0.0.1","port":9093,"state":"unreachable","balance":null,"sent":null,"received":null,"blocked":null,"connected":null,"peers":null,"openSnapshots":null,"reason":"nothing is listening at 127.0.0.1:9093","check":null},\
            {"name":"D","host":"127.0.0.1","port":9094,"state":"waiting","balance":1000,"sent":0,"received":0,"blocked":0,"connected":2,"peers":3,"openSnapshots":[],"reason":null,"check":null}]}\
            """);
  }
}
