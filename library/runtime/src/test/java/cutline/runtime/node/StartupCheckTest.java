package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.acknowledgement;
import static cutline.runtime.node.PlayedPeer.hello;
import static cutline.runtime.node.PlayedPeer.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import cutline.core.ChannelOrder;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.channel.Backoff;
import cutline.runtime.journal.EntrySource;
import cutline.runtime.network.DialFailure;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Batch;
import cutline.runtime.store.StoreKey;
import cutline.runtime.wire.ChannelState;
import cutline.runtime.wire.Frame;
import cutline.runtime.wire.Hello;
import cutline.runtime.wire.KnownStart;
import cutline.runtime.wire.ProcessPart;
import cutline.runtime.wire.Refusal;
import cutline.runtime.wire.Refusal.Code;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** B starts, and probes its peers: A, which dials B for the channels, and C, which B dials. */
class StartupCheckTest {

  private FragileStore store = new FragileStore();
  private long nonce = 1;
  private NodeUnderTest b = NodeUnderTest.asking("B", store, nonce);

  private void start(FragileStore next) {
    store = next;
    b = NodeUnderTest.asking("B", store, ++nonce);
  }

  private void isDown(String peer) {
    b.takeDial(peer).failed(DialFailure.absent("connection refused"));
    b.step();
  }

  private void answers(String peer, UnaryOperator<Hello.Builder> change) {
    PlayedPeer asked = PlayedPeer.accepts(b, peer);
    assertThat(asked.helloHeard().orElseThrow().getQuestion()).isTrue();
    asked.says(hello(change.apply(asked.greeting())));
    assertThat(asked.isClosed()).isTrue();
    b.step();
  }

  private void verifies(String peer) {
    answers(peer, hello -> hello);
  }

  private void meetAll() {
    verifies("A");
    verifies("C");
    PlayedPeer.connected(b, "A");
    PlayedPeer.connected(b, "C");
  }

  private static UnaryOperator<Hello.Builder> remembering(long incarnation, long nonce) {
    return hello ->
        hello.setKnown(KnownStart.newBuilder().setIncarnation(incarnation).setNonce(nonce));
  }

  private static String other(String peer) {
    return peer.equals("A") ? "C" : "A";
  }

  private NodeUnderTest soon() {
    return b.step().after(Backoff.SHORT_PAUSE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "C"})
  void aStoreInItsPlaceSkipsAPeerThatIsDown(String peer) {
    CompletableFuture<String> request = b.beginRequest();
    verifies(other(peer));
    assertThat(request).isNotDone();
    isDown(peer);
    assertThat(request).isCompletedWithValue("confirmed");
  }

  @Test
  void aStoreInItsPlaceSkipsAFrozenPeerAndOneThatHasLostItsOwnStore() {
    meetAll();
    start(store);
    answers("A", hello -> hello.setNonce(77));
    PlayedPeer.accepts(b, "C");
    assertThat(b.after(Backoff.MIN_TIMEOUT - 1).request()).isEqualTo("waiting");
    assertThat(b.after(1).request()).isEqualTo("confirmed");
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_READY", "WRONG_IDENTITY", "LOG_MISMATCH", "CONNECTED"})
  void aPeerThatRefusesIsRunningAndIsNotSkipped(Code code) {
    verifies("C");
    PlayedPeer.accepts(b, "A").says(refusal(code, "no"));
    assertThat(soon().request()).isEqualTo("waiting");
    isDown("A");
    assertThat(b.request()).isEqualTo("confirmed");
  }

  @Test
  void aWrongProcessAtOneAddressDoesNotHideThePeerThatRemembersAtTheOther() {
    b.addressesPerPeer = 2;
    verifies("C");
    PlayedPeer.accepts(b, "A").says(refusal(Code.NOT_READY, "loading"));
    soon();
    answers("A", hello -> hello.setOutdated(true));
    assertThat(soon().request()).isEqualTo("waiting");
    answers("A", remembering(2, 77));
    assertThat(b.request()).startsWith("OUTDATED_STATE");
  }

  @Test
  void aStaleProcessDoesNotCountAsADuplicate() {
    for (boolean isStale : List.of(false, true)) {
      if (isStale) {
        answers("A", remembering(2, 77));
      }
      PlayedPeer other = PlayedPeer.dials(b, "B");
      other.says(hello(other.greeting().setQuestion(true)));
      assertThat(other.isClosed()).isTrue();
      assertThat(other.heard()).hasSize(isStale ? 0 : 1);
    }
  }

  @Test
  void aPeerThatKnowsNoProbesVerifiesWithItsOrdinaryHello() {
    start(store.moved());
    PlayedPeer.accepts(b, "A").says(refusal(Code.WRONG_IDENTITY, "A connects to B"));
    answers("C", Hello.Builder::clearKnown);
    PlayedPeer a = PlayedPeer.dials(b, "A");
    a.says(hello(a.greeting().clearKnown())).says(acknowledgement(0));
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    c.says(hello(c.greeting().clearKnown()));
    assertThat(b.request()).isEqualTo("confirmed");
    assertThat(b.told.warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "C"})
  void aMovedStoreMustMeetEveryPeerOnce(String peer) {
    meetAll();
    start(store.moved());
    CompletableFuture<String> request = b.beginRequest();
    verifies(other(peer));
    isDown(peer);
    b.after(Duration.ofSeconds(10).minusNanos(1));
    assertThat(request).isNotDone();
    b.after(1);
    assertThat(request.getNow("waiting"))
        .startsWith("PEER_OFFLINE: B is waiting for %s (can't be reached).".formatted(peer))
        .endsWith("say so, and restart");
    assertThat(b.told.warnings.getLast()).startsWith("B is waiting for " + peer);

    verifies(other(peer));
    verifies(peer);
    PlayedPeer.connected(b, other(peer));
    assertThat(b.request()).isEqualTo("waiting");
    assertThat(store.isAtRecordedLocation()).isFalse();
    PlayedPeer.connected(b, peer);
    assertThat(b.request()).isEqualTo("confirmed");
    assertThat(store.isAtRecordedLocation()).isTrue();
  }

  @Test
  void aFirstStartAsksOnlyForItsPeers() {
    start(new FragileStore().moved());
    b.after(Duration.ofSeconds(10));
    assertThat(b.told.warnings)
        .singleElement()
        .asString()
        .endsWith("Its store is new, so it must meet every peer once: start them");
  }

  @Test
  void noHandshakeIsAnsweredBeforeAllHaveVerified() {
    PlayedPeer a = PlayedPeer.dials(b, "A");
    a.says(a.hello());
    assertThat(a.heard()).isEmpty();
    verifies("C");
    assertThat(a.helloHeard()).isPresent();
  }

  @Test
  void requestsKeepTheirOrderDuringTheCheck() {
    List<Integer> order = new ArrayList<>();
    var _ = b.engine.call(Need.CURRENT_STATE, _ -> order.add(1));
    verifies("A");
    PlayedPeer c = PlayedPeer.accepts(b, "C");
    c.arrive(c.hello());
    var _ = b.engine.call(Need.CURRENT_STATE, _ -> order.add(2));
    b.step();
    assertThat(order).containsExactly(1, 2);
  }

  @Test
  void aProbeIsAnsweredAtOnceAndChangesNothing() {
    int commits = store.commits();
    PlayedPeer c = PlayedPeer.dials(b, "C");
    c.says(hello(remembering(9, 9).apply(c.greeting()).setQuestion(true).setReceived(5)));
    assertThat(c.heard()).extracting(Frame::getKindCase).containsExactly(Frame.KindCase.HELLO);
    assertThat(c.isClosed()).isTrue();
    assertThat(store.commits()).isEqualTo(commits);
  }

  @Test
  void anAnswerSaysWhatThePeerRemembersAndWhetherThatProcessIsConnected() {
    meetAll();
    PlayedPeer second = PlayedPeer.dials(b, "C");
    second.says(hello(second.greeting().setNonce(9).setQuestion(true)));
    Hello answer = second.helloHeard().orElseThrow();
    assertThat(answer.getKnown().getNonce()).isEqualTo("C".hashCode());
    assertThat(answer.getOccupied()).isTrue();
    assertThat(b.access().isConnected("C")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "C"})
  void aSecondProcessWaitsWhileTheFirstIsConnected(String peer) {
    verifies(other(peer));
    answers(peer, hello -> hello.setOccupied(true));
    assertThat(soon().request()).isEqualTo("waiting");
    verifies(peer);
    assertThat(b.request()).isEqualTo("confirmed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "C"})
  void noRestartGetsAnOldCopyIn(String peer) {
    meetAll();
    FragileStore copy = store.copy();
    start(store);
    meetAll();
    for (int start = 0; start < 4; start++) {
      start(copy);
      verifies(other(peer));
      if (start % 2 == 0) {
        answers(peer, remembering(2, 2));
      } else {
        isDown(peer);
      }
      assertThat(b.request())
          .startsWith("OUTDATED_STATE")
          .contains(peer + " remembers an incarnation of B that this store lacks");
    }
  }

  @Test
  void anOperatorCanAcceptLostStartsButNoLostMessages() {
    meetAll();
    start(store.moved());
    answers("A", remembering(7, 77));
    assertThat(b.request()).startsWith("OUTDATED_STATE").contains("accept it");
    FragileStore refused = store;

    start(refused.withAcceptedLoss());
    answers("A", hello -> remembering(7, 77).apply(hello).setAcknowledged(1).setSent(1));
    assertThat(b.request())
        .contains("1 entries from A were acknowledged")
        .doesNotContain("accept it");

    start(refused.withAcceptedLoss());
    answers("A", remembering(7, 77));
    verifies("C");
    assertThat(PlayedPeer.connected(b, "A").helloHeard().orElseThrow().getIncarnation())
        .isGreaterThan(7);
    PlayedPeer.connected(b, "C");
    assertThat(b.request()).isEqualTo("confirmed");
  }

  @Test
  void aStoreWithoutRecordsAcceptsItsEarlierStartsOnly() throws Exception {
    meetAll();
    Batch asBeforeRecords = new Batch();
    asBeforeRecords.delete(StoreKey.STARTS.key());
    store.commit(asBeforeRecords);
    start(store);
    answers("A", remembering(1, 1));
    assertThat(b.request()).isEqualTo("waiting");
    answers("C", remembering(2, 77));
    assertThat(b.request()).startsWith("OUTDATED_STATE");
  }

  @Test
  void aPeerMayRememberAnyStartThatItHasMetOnThisStore() {
    meetAll();
    start(store); // Meets nobody.
    start(store);
    verifies("A");
    verifies("C");
    PlayedPeer.connected(b, "C");
    start(store);
    answers("A", remembering(1, 1));
    answers("C", remembering(3, 3));
    assertThat(b.request()).isEqualTo("confirmed");
  }

  @Test
  void onlyAPeerWithACleanRecordWithdrawsItsReportOfAStaleStore() {
    verifies("A");
    answers("C", remembering(1, 77));
    soon();
    answers("C", hello -> hello.setOutdated(true));
    soon();
    answers("C", Hello.Builder::clearKnown);
    assertThat(soon().request()).startsWith("OUTDATED_STATE");
    verifies("C");
    assertThat(b.request()).isEqualTo("confirmed");
  }

  @Test
  void aRunningProcessFindsOutThatItWasLeftBehind() {
    verifies("A");
    verifies("C");
    PlayedPeer.connected(b, "C");
    PlayedPeer.connected(b, "A").close();
    b.step().after(Duration.ofSeconds(5));
    answers("A", remembering(2, 77));
    assertThat(b.request()).startsWith("OUTDATED_STATE");
  }

  @Test
  void aProcessOfAnotherSystemBlocksCallsOnlyWhileItIsThere() {
    verifies("C");
    isDown("A");
    for (int round = 0; round < 8; round++) {
      otherSystemDials("A");
      soon();
      isDown("A"); // It runs at another address.
      assertThat(b.request()).isEqualTo("waiting");
    }
    b.after(Duration.ofSeconds(1));
    isDown("A");
    assertThat(b.request()).isEqualTo("confirmed");
  }

  @Test
  void aProcessOfAnotherSystemAtAPeersAddressBlocksCallsToo() {
    verifies("A");
    verifies("C");
    Refusal.Builder refusal = Refusal.newBuilder().setCode(Code.WRONG_IDENTITY);
    PlayedPeer.accepts(b, "C").says(Frame.newBuilder().setRefusal(refusal).build());
    assertThat(b.request()).as("another name at this address").isEqualTo("confirmed");
    soon();
    PlayedPeer.accepts(b, "C")
        .says(Frame.newBuilder().setRefusal(refusal.setOtherSystem(true)).build());
    assertThat(b.request()).isEqualTo("waiting");
  }

  @Test
  void theRightPeerOutweighsAProcessOfAnotherSystem() {
    verifies("A");
    verifies("C");
    otherSystemDials("A");
    assertThat(b.request()).isEqualTo("waiting");
    PlayedPeer.connected(b, "A");
    otherSystemDials("A");
    assertThat(b.request()).isEqualTo("confirmed");
  }

  private void otherSystemDials(String name) {
    PlayedPeer other = PlayedPeer.dials(b, name);
    other.says(hello(other.greeting().setSystem("other").setQuestion(true)));
  }

  @Test
  void aDuplicateHoldsTheProcessUpUntilItHasStopped() {
    b =
        NodeUnderTest.probing(
            NodeUnderTest.config("B", 1).with(Probes.PEERS_AND_DUPLICATE),
            new FragileStore(),
            null);
    verifies("A");
    verifies("C");
    PlayedPeer.accepts(b, "B").says(refusal(Code.WRONG_IDENTITY, "B is not a peer of B"));
    assertThat(soon().request()).isEqualTo("waiting");
    assertThat(b.isDialing("C")).isFalse();
    isDown("B");
    assertThat(b.request()).isEqualTo("confirmed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodesStoredMessageWaitsForTheCheckEvenIfItIsObserved(boolean isObserved) throws Exception {
    FragileStore filled = new FragileStore();
    var channel =
        ChannelState.newBuilder()
            .setFrom("A")
            .addMessages(PlayedPeer.coins(1, 1, 5).getEntry().getMessage());
    var part = ProcessPart.newBuilder().setProcess("B");
    part.getLocalBuilder()
        .setState(ByteString.copyFrom(store.get(StoreKey.STATE.key())))
        .addChannels(channel);
    StoredProcess.create(filled, "bank", ChannelOrder.FIFO, part.build(), EntrySource.EMPTY);
    NodeConfig config = NodeUnderTest.config("B", 2).forLibrary(Probes.PEERS);
    b = NodeUnderTest.probing(config, filled.moved(), isObserved ? (_, _) -> {} : null);
    verifies("A");
    assertThat(b.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE);
    assertThat(b.engine.nextStep()).isGreaterThan(b.now);
    verifies("C");
    assertThat(b.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE + 5);
  }
}
