package cutline.runtime.node;

import static cutline.runtime.node.JournalModel.POLL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import cutline.core.Limits;
import cutline.core.SnapshotId;
import cutline.runtime.ChannelLimits;
import cutline.runtime.ClientRequest;
import cutline.runtime.EngineService;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.RequestSettings;
import cutline.runtime.Sender;
import cutline.runtime.SnapshotLimits;
import cutline.runtime.journal.Makings;
import cutline.runtime.journal.Page;
import cutline.runtime.listener.JournalSize;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.TaggedId;
import cutline.runtime.memory.MemoryStore;
import cutline.runtime.node.JournalModel.Making;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.runtime.store.StoreKey;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares a real node with the {@link JournalModel} after each of many random orders, polls,
 * answers, settlements, renames, expiries, and restores to older and newer snapshots.
 */
class JournalModelTest {

  private static final int SEEDS = 150;

  @Test
  void theNodeDoesWhatTheModelDoes() {
    for (int seed = 0; seed < SEEDS; seed++) {
      new Run(seed, new FragileStore()).play(/* crashesOften= */ seed % 2 == 1);
    }
  }

  @Test
  @Tag("long")
  void aCrashAtAnyCommitChangesNothing() {
    for (int seed = 0; seed < 3; seed++) {
      FragileStore whole = new FragileStore();
      new Run(seed, whole).play(/* crashesOften= */ false);
      for (int commit = 1; commit <= whole.commits(); commit++) {
        FragileStore before = new FragileStore();
        before.crashBefore(commit);
        new Run(seed, before).play(/* crashesOften= */ false);
        FragileStore after = new FragileStore();
        after.crashAfter(commit);
        new Run(seed, after).play(/* crashesOften= */ false);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachPlantedMistakeIsFound(JournalMistake mistake) {
    assertThatThrownBy(
            () -> {
              for (int seed = 0; seed < SEEDS; seed++) {
                new Run(seed, new FragileStore(mistake.plant(new MemoryStore())))
                    .play(/* crashesOften= */ false);
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("seed");
  }

  private record Attempt(String id, long time, EngineService.Outcome<String> outcome) {}

  /** The node's state is the number of the last call, and a line for each delivered answer. */
  private static final class Run extends KeyedStateTest.Texts {

    private static final Duration RETENTION = Duration.ofHours(1);
    private static final List<String> KEYS = List.of("ann", "bob", "cat", POLL);
    private static final int KEPT = 3;

    private final int seed;
    private final Random random;
    private final FragileStore store;
    private final JournalModel model = new JournalModel();
    private final Map<SnapshotId, JournalModel.State> snapshots = new HashMap<>();

    /** The last attempt for each key in this process and epoch. */
    private final Map<String, Attempt> attempts = new HashMap<>();

    private Engine<String, String> engine;
    private JournalSize size = new JournalSize(0, 0, 0);
    private long now;
    private int version;
    private int operation;
    private int crashes;
    private int ids;

    Run(int seed, FragileStore store) {
      this.seed = seed;
      this.random = new Random(seed);
      this.store = store;
      engine = start();
    }

    // The program. Each version encodes differently, as after a rename, but reads all encodings.

    @Override
    public byte[] encodeMessage(String message) {
      return (version + ":" + message).getBytes(UTF_8);
    }

    @Override
    public String decodeMessage(byte[] bytes) {
      return new String(bytes, UTF_8).split(":", 2)[1];
    }

    @Override
    public void onRequest(String key, String request, Sender<String> sender) {
      sender.request("bank", key, key);
    }

    @Override
    public void deliver(String from, String answer, Sender<String> sender) {
      state += "\n" + answer;
      sender.reply(answer.split(" ", 2)[0], answer);
    }

    @Override
    public RequestSettings<String> requestSettings() {
      EngineService.Runner<String> runner =
          (id, key, age, outcome) -> {
            long time = now - age.toNanos();
            assertThat(model.makings)
                .as("%s: the service has already answered", where())
                .noneMatch(each -> each.time == time && each.answer != null);
            attempts.put(key, new Attempt(id, time, outcome));
            return () -> {};
          };
      return RequestSettings.<String>defaults()
          .withRetention(RETENTION)
          .withService("bank", new EngineService<>(KEYS.size(), Duration.ofDays(1), runner));
    }

    // The operations. Each is repeated after a crash, and takes effect once.

    void play(boolean crashesOften) {
      for (operation = 1; operation <= 80; operation++) {
        if (crashesOften && random.nextBoolean()) {
          int commit = store.commits() + 1 + random.nextInt(4);
          if (random.nextBoolean()) {
            store.crashBefore(commit);
          } else {
            store.crashAfter(commit);
          }
        }
        String key = KEYS.get(random.nextInt(KEYS.size()));
        switch ("mmmmaaaassrrrvxxe".charAt(random.nextInt(17))) {
          case 'm' -> make(key);
          case 'a' -> answer(key);
          case 's' -> snapshot();
          case 'r' -> restore();
          case 'v' -> deploy();
          case 'x' -> settle();
          default -> expire();
        }
        compare();
      }
      finish();
    }

    private void make(String key) {
      List<String> before = delivered();
      String reply = model.reply(key);
      if (key.equals(POLL)) {
        once(access -> access.request("bank", key, key));
      } else {
        CompletableFuture<String> caller = new CompletableFuture<>();
        ClientRequest request = new ClientRequest(key);
        boolean isKnown = reply != null || model.state.open().containsKey(key);
        // A repeat across a rename has another hash, so it asks only for the reply.
        call(access -> {
          if (isKnown) {
            access.awaitReply(key, caller);
          } else {
            access.accept(request, key, caller);
          }
          return true;
        });
        if (reply != null) {
          assertThat(caller).as(this::where).isCompletedWithValue(reply);
        }
      }
      List<String> fresh = new ArrayList<>(delivered());
      fresh.removeAll(before);
      model.make(new Making(key, id(key), now), fresh);
    }

    private String id(String key) {
      try {
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        sha256.update(("bank " + key + " ").getBytes(UTF_8));
        return key + "." + HexFormat.of().formatHex(sha256.digest(encodeMessage(key)), 0, 16);
      } catch (NoSuchAlgorithmException e) {
        throw new AssertionError(e);
      }
    }

    private void answer(String key) {
      if (model.state.open().containsKey(key)) {
        String answer = key + " answer " + operation;
        for (int tries = 0; tries < 3 && !delivered().contains(answer); tries++) {
          Objects.requireNonNull(attempts.get(key)).outcome().answered(answer);
          run();
        }
        model.open(key).answer = answer;
      }
    }

    private void snapshot() {
      call(access -> access.initiate("snapshot " + ++ids, World.LONG));
      restorable().forEach(id -> snapshots.putIfAbsent(id, model.state.copy()));
    }

    private void restore() {
      List<SnapshotId> kept = restorable();
      if (!kept.isEmpty()) {
        SnapshotId id = kept.get(random.nextInt(kept.size()));
        call(access -> {
          access.restore("restore " + ++ids, id, World.LONG);
          return true;
        });
        model.state = Objects.requireNonNull(snapshots.get(id)).copy();
      }
    }

    private void deploy() {
      version++;
      model.rename();
      engine = start();
      run();
    }

    private void settle() {
      List<Makings.Forgotten> listed = all(NodeAccess::forgottenRequests);
      if (!listed.isEmpty()) {
        int index = random.nextInt(listed.size());
        Makings.Request request = listed.get(index).request();
        Making making = model.forgotten().get(index);
        String answer = making.key + " refund " + operation;
        once(access -> access.settle(request.number(), request.id(), answer));
        model.state.settled().put(making, answer);
        making.settledAt = Math.min(making.settledAt, operation);
      }
    }

    private void expire() {
      long end = now + 2 * RETENTION.toNanos();
      for (run(); engine.nextStep() <= end; run()) {
        now = engine.nextStep();
      }
      now = end;
      model.expire(operation);
    }

    /** Once nothing is open, listed or restorable, the journal must become empty. */
    private void finish() {
      for (; !model.forgotten().isEmpty(); operation++) {
        settle();
        compare();
      }
      for (String key : KEYS) {
        operation++;
        answer(key);
        compare();
      }
      IntStream.range(0, KEPT + 1).forEach(_ -> snapshot());
      expire();
      assertThat(size).as(this::where).isEqualTo(new JournalSize(0, 0, 0));
      assertThat(store.count(StoreKey.JOURNAL) - store.count(StoreKey.BRANCH.key()))
          .as(this::where)
          .isLessThanOrEqualTo(1);
    }

    private void compare() {
      model.deliver();
      model.noteFinalSettlements(restorable().stream().map(snapshots::get).toList());
      assertThat(delivered())
          .as(this::where)
          .containsExactlyInAnyOrderElementsOf(model.state.delivered());
      model
          .state
          .open()
          .forEach((key, making) ->
              assertThat(attempts.get(key))
                  .as(this::where)
                  .returns(making.id, Attempt::id)
                  .returns(making.time, Attempt::time));
      assertThat(all(NodeAccess::forgottenRequests))
          .as(this::where)
          .map(each ->
              each.request().id()
                  + each.request().time()
                  + (each.answer() == null ? null : decodeMessage(each.answer().toByteArray())))
          .isEqualTo(
              model.forgotten().stream().map(each -> each.id + each.time + each.answer).toList());
      assertThat(size.listed()).as(this::where).isEqualTo(model.forgotten().size());
      assertThat(all(NodeAccess::forgottenReplies))
          .as(this::where)
          .map(each -> decodeMessage(each.message().toByteArray()))
          .containsExactlyInAnyOrderElementsOf(model.forgottenReplies());
      now++;
    }

    private String where() {
      return "seed %d, operation %d".formatted(seed, operation);
    }

    private List<String> delivered() {
      return state.lines().skip(1).toList();
    }

    private List<SnapshotId> restorable() {
      return call(access -> access.restorable().stream().map(TaggedId::id).toList());
    }

    private <T> List<T> all(BiFunction<NodeAccess<String, String>, Long, Page<T>> pages) {
      return call(access -> {
        List<T> all = new ArrayList<>();
        for (long from = 0; from != Page.END; ) {
          Page<T> page = pages.apply(access, from);
          all.addAll(page.items());
          from = page.next();
        }
        return all;
      });
    }

    // The process.

    /** Runs an action exactly once. Before that, a call does the same and fails. */
    private void once(Consumer<NodeAccess<String, String>> action) {
      String mark = "call " + operation;
      engine.post(access -> {
        action.accept(access);
        throw new IllegalStateException("undone");
      });
      call(access -> {
        if (!state.lines().findFirst().orElseThrow().equals(mark)) {
          state = state.replaceFirst(".*", mark);
          action.accept(access);
        }
        return true;
      });
    }

    private <T> T call(Function<NodeAccess<String, String>, T> action) {
      while (true) {
        int before = crashes;
        CompletableFuture<T> result = engine.call(Need.CURRENT_STATE, action);
        run();
        if (crashes == before) {
          assertThat(result).as(this::where).isCompleted();
          return result.join();
        }
      }
    }

    private void run() {
      for (int steps = 0; engine.hasMail() || engine.nextStep() <= now; steps++) {
        assertThat(steps).as(this::where).isLessThan(1_000);
        try {
          engine.step(now);
        } catch (FragileStore.Crash e) {
          crashes++;
          engine = start();
        }
      }
    }

    private Engine<String, String> start() {
      state = "state";
      attempts.clear();
      NodeConfig config =
          new NodeConfig(
              "shop",
              "A",
              World.complete("A"),
              () -> ++ids,
              Limits.DEFAULT,
              () -> 0,
              () -> Duration.ZERO,
              ChannelLimits.DEFAULT,
              SnapshotLimits.forHeap(KEPT, 1 << 30),
              true,
              Probes.PEERS);
      NodeListener<String, String> listener =
          new NodeListener<>() {
            @Override
            public void measuredJournal(JournalSize measured) {
              size = measured;
            }
          };
      try {
        return new Engine<>(config, this, this, store, (_, _) -> {}, listener, now);
      } catch (FragileStore.Crash e) {
        crashes++;
        return start();
      } catch (Store.StoreException e) {
        throw new AssertionError(e);
      }
    }
  }
}
