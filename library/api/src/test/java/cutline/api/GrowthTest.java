package cutline.api;

import static cutline.api.Nodes.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import cutline.api.RefusedException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Adds nodes to systems whose stores are directories. */
@ExtendWith(QuietLog.class)
@Tag("long")
class GrowthTest {

  static final Path FROZEN = Path.of("src/test/frozen-data/133a6700");

  private final Path data;
  private final Path saved;
  private final Rollout nodes;
  private final Logger logger = Logger.getLogger("cutline");
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final Handler recorder =
      new Handler() {
        @Override
        public void publish(LogRecord record) {
          log.add(new SimpleFormatter().formatMessage(record));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  GrowthTest(@TempDir Path data) {
    this.data = data;
    saved = data.resolve("saved");
    nodes = new Rollout(data);
  }

  @BeforeEach
  void recordTheLog() {
    logger.addHandler(recorder);
  }

  @AfterEach
  void stop() {
    nodes.close();
    logger.removeHandler(recorder);
  }

  private void awaitLog(String regex) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .untilAsserted(() -> assertThat(log).anyMatch(line -> line.matches(regex), regex));
  }

  /** Starts B and D, and lets B pay $7. */
  private static GlobalSnapshot<Long, Long> found(Rollout system) throws IOException {
    system.start("DB", "BD");
    system.pay("B", "D", 7);
    return system.awaitStates(Map.of("B", -7L, "D", 7L));
  }

  /** Saves a snapshot of another system, from which all nodes start from now on. */
  private void useStartFrom() throws IOException {
    try (Rollout earlier = new Rollout(data.resolve("earlier"))) {
      earlier.settings = (_, builder) -> builder.inMemory();
      found(earlier).save(saved);
    }
    nodes.settings = (_, builder) -> builder.startFrom(saved);
  }

  private void foundFromASnapshot() throws IOException {
    useStartFrom();
    nodes.start("DB", "BD");
    nodes.pay("B", "D", 1);
    nodes.awaitStates(Map.of("B", -8L, "D", 8L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"CBD", "DBC"})
  void aLeftoverStartFromDoesNoHarm(String order) throws IOException {
    foundFromASnapshot();
    nodes.start(order, "BCD");
    nodes.pay("C", "D", 2);
    nodes.awaitStates(Map.of("B", -8L, "C", -2L, "D", 10L));

    nodes.start("EDCB", "BCDE");
    nodes.pay("E", "C", 3);
    nodes.settings = (_, _) -> {};
    nodes.start("C", "BCDE");
    nodes.awaitStates(Map.of("B", -8L, "C", 1L, "D", 10L, "E", -3L));
  }

  @Test
  void anInitialMemberStillRefusesAnotherSnapshot() throws IOException {
    foundFromASnapshot();
    Path later = data.resolve("later");
    nodes.node("B").snapshot(TIMEOUT).join().save(later);
    Path edited = data.resolve("edited");
    GlobalSnapshot.load(saved, Rollout.CODEC)
        .withKeyedState("D", "savings", Long.class, Map.of("Ann", 1L))
        .save(edited);

    for (String peers : List.of("BD", "BCD")) {
      nodes.start(peers, peers);
      nodes.node("B").awaitPeers(TIMEOUT).join();
      nodes.stop("B");
      for (Path other : List.of(later, edited)) {
        assertThatThrownBy(nodes.builder("B", "BCD").startFrom(other)::start)
            .hasMessageContaining("use a new store");
      }
    }
  }

  @Test
  void anInitialMemberThatHasForgottenStartFromIsNotTakenForAJoiningNode() throws IOException {
    useStartFrom();
    nodes.start("B", "BD");
    awaitLog("B cannot reach D.*"); // By now, B has stored its initial members.
    nodes.start("B", "BCD");
    nodes.settings = (_, _) -> {};
    nodes.start("DC", "BCD");

    awaitLog(".*different systems.*");
    assertThatThrownBy(nodes.node("D").awaitPeers(Duration.ofSeconds(1))::join)
        .hasRootCauseMessage("D is not connected to B, C");
    assertThat(nodes.node("D").isUp()).isFalse();
  }

  @Test
  void aStartThatFailsAddsNobody() throws IOException {
    String id = found(nodes).id();
    nodes.stop("B");
    assertThatThrownBy(unreadable(nodes.builder("B", "BCD"))::start)
        .hasMessageContaining("can't read the stored state");

    log.clear();
    nodes.start("B", "BD");
    nodes.pay("B", "D", 1);
    nodes.awaitStates(Map.of("B", -8L, "D", 8L));
    nodes.node("B").restore(id).join();
    nodes.awaitStates(Map.of("B", -7L, "D", 7L));
    assertThat(log)
        .as("B has no C to take out again")
        .noneMatch(line -> line.matches(".*\\bC\\b.*"));
  }

  /** Gives a node a codec that can't read its state. */
  @SuppressWarnings("unchecked")
  static NodeBuilder<Long, Long, Rollout.Sum> unreadable(
      NodeBuilder<Long, Long, Rollout.Sum> node) {
    record Newer(long cents) {}
    return node.codec((Codec<Long, Long>) (Codec<?, ?>) Codec.json(Newer.class, Long.class));
  }

  @Test
  void aSnapshotFromBeforeTheRolloutOnlyStartsANewSystem() throws IOException {
    var before = found(nodes);
    before.save(saved);
    nodes.start("BCD", "BCD");
    nodes.pay("B", "C", 2);
    nodes.awaitStates(Map.of("B", -9L, "C", 2L, "D", 7L));
    assertThat(nodes.node("B").restorable().join()).doesNotContain(before.id());
    assertThatThrownBy(nodes.node("B").restore(before.id())::join)
        .hasCauseInstanceOf(RefusedException.class);

    try (Rollout next = new Rollout(data.resolve("next"))) {
      next.settings = (_, builder) -> builder.startFrom(saved);
      next.start("DCB", "BCD");
      next.awaitStates(Map.of("B", -7L, "C", 0L, "D", 7L));
    }
  }

  @Test
  void theDirectoriesOfAnEarlierReleaseGrow() throws IOException {
    try (Stream<Path> files = Files.walk(FROZEN)) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, data.resolve(FROZEN.relativize(file)));
      }
    }
    assertFrozenStoresGrow(nodes);
  }

  /** {@link FrozenStoresTest} says what the stores contain. */
  static void assertFrozenStoresGrow(Rollout nodes) throws IOException {
    nodes.start("CBA", "ABC");
    nodes.pay("C", "A", 3);
    nodes.awaitStates(Map.of("A", 2L, "B", 1_042L, "C", -3L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"new", "startFrom", "leftover startFrom"})
  void theLogSaysWhatIsHappening(String origin) throws IOException {
    if (origin.equals("new")) {
      found(nodes);
    } else {
      foundFromASnapshot();
    }
    if (origin.equals("startFrom")) {
      nodes.settings = (_, _) -> {};
    }
    var before = nodes.node("B").snapshot(TIMEOUT).join();
    nodes.node("D").restore(before.id()).join();

    nodes.start("C", "BCD");
    awaitLog("D refused .*: C is not a peer of D yet: to add it, restart D .*");
    awaitLog("B refused .*: C is not a peer of B yet: to add it, restart B .*");
    nodes.start("B", "BCD");
    awaitLog("B has added C to its peers");
    awaitLog(".*same peers.*: D lacks C");
    for (String name : List.of("B", "D")) {
      await().atMost(TIMEOUT).until(() -> !nodes.node(name).connectedPeers().isEmpty());
      CutlineTest.assertRefused(nodes.node(name).snapshot(TIMEOUT), Reason.BUSY, "D lacks C");
      assertThatThrownBy(nodes.node(name).restore(before.id())::join)
          .hasMessageFindingMatch("\\bC\\b");
    }
    nodes.start("D", "BCD");
    nodes.awaitStates(
        Map.of("B", before.states().get("B"), "C", 0L, "D", before.states().get("D")));
    assertThat(log).noneMatch(line -> line.matches(".*(invalid|different systems).*"));
  }
}
