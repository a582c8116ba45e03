package cutline.runtime.node;

import static cutline.runtime.node.PlayedPeer.coins;
import static cutline.runtime.node.PlayedPeer.decision;
import static cutline.runtime.node.PlayedPeer.marker;
import static cutline.runtime.node.PlayedPeer.refusal;
import static cutline.runtime.node.PlayedPeer.vote;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.runtime.NodeConfig;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.wire.Refusal;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages a running engine's fields, as a bug would, and expects an invariant to notice. */
class InvariantsTest extends RestoreScene {
  /**
   * Follows a path of fields and indexes from the engine's epoch. At its end, adds to a number,
   * shifts an enum or empties a collection.
   */
  private void damage(String path, int change) throws ReflectiveOperationException {
    Object value = a.engine;
    for (String name : ("epoch." + path.replace("B.", "peers.peers.0.")).split("\\.", -1)) {
      value =
          switch (value) {
            case List<?> list -> list.get(Integer.parseInt(name));
            case Map<?, ?> map -> List.copyOf(map.values()).get(Integer.parseInt(name));
            case long[] numbers -> numbers[Integer.parseInt(name)] += change;
            default -> damageField(value, name, change);
          };
    }
    if (value instanceof Collection<?> collection) {
      collection.clear();
    } else if (value instanceof Map<?, ?> map) {
      map.clear();
    }
  }

  @SuppressWarnings("EnumOrdinal")
  private static Object damageField(Object owner, String name, int change)
      throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    Object value = field.get(owner);
    switch (value) {
      case Long number -> field.set(owner, number + change);
      case Integer number -> field.set(owner, number + change);
      case Enum<?> state ->
          field.set(owner, state.getDeclaringClass().getEnumConstants()[state.ordinal() + change]);
      default -> {}
    }
    return value;
  }

  private void assertStopsBeforeItCommits(String claim) {
    int commits = a.store.commits();
    int frames = b.heard().size();

    assertThatThrownBy(() -> a.engine.step(a.now))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith("broken invariant: ")
        .hasMessageContaining(claim);
    assertThat(a.store.commits()).isEqualTo(commits);
    assertThat(b.heard()).hasSize(frames);
    assertThat(a.told.failures).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "B.outbox.last, 1, every new entry is in the next commit",
    "B.outbox.committed, -1, loaded <= committed",
    "B.outbox.loaded, -1, transmitted <= loaded",
    "B.outbox.acknowledged.upTo, 3, acknowledged <= transmitted",
    "B.outbox.held, 0, held until it is acknowledged"
  })
  void aDamagedLogIsNeverCommitted(String path, int change, String claim) throws Exception {
    damage(path, change);
    a.engine.post(access -> a.purse.pay("B", 1, 0, access));

    assertStopsBeforeItCommits(claim);
  }

  @Test
  void aReportThatLacksAMessageIsNeverSent() throws Exception {
    SnapshotId id = new SnapshotId("B", 1, 1);
    b.says(marker(3, id, 0));
    c.says(coins(4, 2, 7));
    damage("snapshots.participant.recorder.parts.1.channels", 0);
    c.arrive(marker(5, id, 2));

    assertStopsBeforeItCommits("a report contains every recorded message");
  }

  @Test
  void aRestoreWithoutItsPartIsNeverDecided() throws Exception {
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(3, ATTEMPT, ""));
    damage("snapshots.participant.recorder.parts", 0);
    c.arrive(vote(4, ATTEMPT, ""));

    assertStopsBeforeItCommits("has its part");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandlerCannotHideABrokenInvariant(boolean wrapsIt) {
    NodeUnderTest under =
        new NodeUnderTest(
                new NodeConfig(
                    "bank",
                    "A",
                    World.complete("A", "B"),
                    () -> 1,
                    Limits.DEFAULT,
                    () -> {
                      throw new AssertionError("broken while sending");
                    },
                    () -> Duration.ZERO),
                new FragileStore(),
                null,
                (purse, from, _, sender) -> {
                  try {
                    purse.pay(from, 1, 0, sender);
                  } catch (AssertionError e) {
                    if (wrapsIt) {
                      throw new IllegalStateException(e);
                    }
                  }
                })
            .step();
    PlayedPeer peer = PlayedPeer.connected(under, "B");
    int commits = under.store.commits();

    assertThatThrownBy(() -> peer.says(coins(1, 1, 5))).hasMessage("broken while sending");
    assertThat(under.store.commits()).isEqualTo(commits);
    assertThat(under.told.failures).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "B.outbox.next, 0, every unsent entry is queued",
    "B.outbox.heldBytes, 1, size of the held entries",
    "B.outbox.bytesInFlight, 1, the window counts",
    "B.outbox.messagesInFlight, 1, the window counts",
    "B.outbox.amounts.0.count, 1, the backlog counts",
    "B.received.base, 1, has no gaps",
    "snapshots.participant.machine.sent.1, -1, counts the messages in the log",
    "snapshots.participant.machine.sent.1, 9, counts the messages in the log",
    "snapshots.participant.machine.received.1, 9, counts only received messages",
    "snapshots.participant.machine.lastNumber, 1, records each of its snapshots",
    "snapshots.participant.recorder.parts, 0, a recording has a part",
    "snapshots.participant.recorder.parts.0.state, -1, until it is decided",
    "snapshots.participant.recorder.parts.0.state, -3, only finished parts",
    "snapshots.participant.recorder.parts.1.state, 1, its last channel closes",
    "snapshots.participant.recorder.parts.1.messages, -1, every message in flight",
    "snapshots.participant.givesUpAt, 0, has a deadline",
    "snapshots.initiator.undecided, 0, will decide",
    "transactions.deliveries.queues, 0, has a message",
    "transactions.deliveries.queues.0, 0, have queues",
    "transactions.deliveries.lastPosition, -1, in order of arrival"
  })
  void theExpensiveChecksFindHiddenDamage(String path, int change, String claim) throws Exception {
    b.close();
    a.pay("B", 1);
    a.initiate("second", TIMEOUT);
    c.says(coins(4, 2, Purse.TOO_MANY), marker(5, new SnapshotId("C", 1, 1), 2));
    damage(path, change);

    assertThatThrownBy(a.engine::checkInvariants).hasMessageContaining(claim);
  }

  @Test
  void aMarkerFromAnEarlierEpochLeavesTheStoredPartAlone() {
    SnapshotId id = new SnapshotId("B", 1, 1);
    b.says(marker(3, id, 0));
    c.says(marker(4, id, 1));
    b.says(decision(4, id));
    a.restore("back", FIRST, TIMEOUT);
    b.says(vote(0, ATTEMPT, ""));
    c.says(vote(0, ATTEMPT, ""));
    b = PlayedPeer.accepts(a.step().soon(), "B");

    b.says(helloOf(b, 1, ATTEMPT)).says(marker(1, id, 0));

    assertThat(a.soon().access().restorable()).map(TaggedId::id).contains(id);
    assertThat(b.acknowledgements()).containsExactly(1L);
  }

  /** Its decision would otherwise end the new epoch's snapshot with the same number. */
  @Test
  void restoringAStoppedInitiatorEndsItsUndecidedSnapshot() throws Exception {
    a.initiate("second", TIMEOUT);
    StoredProcess.restore(a.store, FIRST, 1, ATTEMPT, 1);

    assertThat(a.restarted(NodeUnderTest.config("A", 2)).after(TIMEOUT).told.decisions).isEmpty();
  }

  @Test
  void aStaleProcessAbandonsAHandshakeThatItHasAnswered() {
    NodeUnderTest under = NodeUnderTest.named("B");
    PlayedPeer answered = PlayedPeer.dials(under, "A");
    answered.says(answered.hello());
    PlayedPeer.connected(under, "C").says(refusal(Refusal.Code.OUTDATED, "B has lost entries"));

    assertThat(answered.says(coins(1, 1, 5)).isClosed()).isTrue();
    assertThat(under.purse.capture().balance()).isEqualTo(NodeUnderTest.SHARE);
  }
}
