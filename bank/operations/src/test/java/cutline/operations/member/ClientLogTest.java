package cutline.operations.member;

import static org.assertj.core.api.Assertions.assertThat;

import cutline.operations.log.MemberEventWriter;
import cutline.runtime.listener.HaltCause;
import cutline.runtime.listener.Warning;
import cutline.runtime.network.DialFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClientLogTest {

  private static final StoreLocation STORE = new StoreLocation("/data/1", "delete it");

  private final List<String> lines = new ArrayList<>();
  private final Map<HaltCause, String> halts = new HashMap<>();
  private final ClientLog log =
      new ClientLog("1", STORE, lines::add, false, halts::put, MemberEventWriter.NONE);

  @Test
  void logsTransfers() {
    log.sent("3", 40, 1_960);
    log.received("2", 1_200, 3_160);
    assertThat(lines)
        .containsExactly(
            "Client 1 sent $40 to Client 3. Balance: $1,960",
            "Client 1 received $1,200 from Client 2. Balance: $3,160");
  }

  @Test
  void quietLeavesOutTransfers() {
    ClientLog quiet =
        new ClientLog("1", STORE, lines::add, true, halts::put, MemberEventWriter.NONE);
    quiet.sent("3", 40, 1_960);
    quiet.received("2", 1_200, 3_160);
    quiet.connected("2");
    assertThat(lines).containsExactly("Client 2 is online.");
  }

  /** The client keeps trying to connect, and each attempt may fail for a different reason. */
  @Test
  void namesAnOfflineClientOnceAndExplainsOtherFailures() {
    unreachable("2", DialFailure.absent("nothing is listening at 127.0.0.1:9102"));
    unreachable("3", DialFailure.absent("nothing is listening at 127.0.0.1:9103"));
    unreachable("2", DialFailure.of("host x is unknown"));
    log.connected("2");
    log.disconnected("2");
    unreachable("2", DialFailure.absent("nothing is listening at 127.0.0.1:9102"));
    assertThat(lines)
        .containsExactly(
            "Client 2 is not online yet.",
            "Client 3 is not online yet.",
            "Client 1 cannot reach 2: host x is unknown",
            "Client 2 is online.",
            "Client 2 is offline.");
  }

  @Test
  void warnsOnceAboutAClientOfAnotherBank() {
    String why = "they belong to different systems (2 belongs to abc, 1 belongs to def)";
    log.warning(
        new Warning(
            Warning.Kind.WRONG_IDENTITY,
            "1 refused a connection from 2 (127.0.0.1:40001): " + why));
    log.warning(
        new Warning(
            Warning.Kind.WRONG_IDENTITY,
            "1 refused a connection from 2 (127.0.0.1:40002): " + why));
    log.warning(new Warning(Warning.Kind.REFUSED, "something else"));
    assertThat(lines)
        .containsExactly(
            "Client 1 refused a connection from 2 (127.0.0.1:40001): "
                + why
                + "; compare the ids, ports and opening balances in their config.json",
            "something else");
  }

  @Test
  void aClientThatMustNotContinueStops() {
    log.halted(HaltCause.STORE, "1 stops: the disk is full");
    assertThat(halts).containsEntry(HaltCause.STORE, "1 stops: the disk is full");
  }

  @Test
  void namesTheEmptyDirectoryAndHowToStartOver() {
    log.warning(new Warning(Warning.Kind.LOST_STATE, "1 was started with an empty store"));
    assertThat(lines)
        .containsExactly(
            "Client 1 can't rejoin its bank, because /data/1 was empty. Start it with its earlier data. Or, to start over, stop all members and delete it");
  }

  private void unreachable(String peer, DialFailure failure) {
    log.unreachable(peer, failure, "1 cannot reach %s: %s".formatted(peer, failure.reason()));
  }
}
