package cutline.runtime.node;

import cutline.core.SnapshotId;
import cutline.runtime.ClientRequest;
import cutline.runtime.DueTime;
import cutline.runtime.EngineService;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeConfig.Probes;
import cutline.runtime.Progress;
import cutline.runtime.RequestSettings;
import cutline.runtime.Sender;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.process.status.CallAdmission.Need;
import cutline.runtime.store.Store;
import cutline.runtime.time.StepClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A library's node without peers, in virtual time. The test answers the attempts of its service
 * "bank". If an error stops the node, this class stores the poison records, and starts it again.
 */
final class Desk extends KeyedStateTest.Texts {

  static final int LIMIT = 4;
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  record Attempt(String request, EngineService.Outcome<String> outcome) {
    void answer() {
      outcome.answered(request);
    }

    void fail() {
      outcome.failed(new IllegalStateException("down"));
    }
  }

  final FragileStore store = new FragileStore();

  /** The messages, answers, requests and timers whose handlers throw an error. */
  final Set<String> fatal = new HashSet<>();

  /** Those whose handlers throw an exception. */
  final Set<String> rejected = new HashSet<>();

  /** Those whose handlers have returned. */
  final List<String> handled = new ArrayList<>();

  final List<String> attempted = new ArrayList<>();
  Consumer<Attempt> service = Attempt::answer;
  StepClock clock = StepClock.NONE;
  Engine<String, String> engine;
  long now;
  int stops;

  private Progress progress = new Progress();
  private int ids;

  Desk() {
    engine = start();
  }

  private Engine<String, String> start() {
    progress = new Progress();
    NodeConfig config = NodeConfig.of("desk", "A", World.complete("A"), () -> ++ids);
    NodeListener<String, String> listener =
        new NodeListener<>() {
          @Override
          public Progress progress() {
            return progress;
          }
        };
    try {
      return new Engine<>(
          config.forLibrary(Probes.PEERS), this, this, store, (_, _) -> {}, listener, now);
    } catch (Store.StoreException e) {
      throw new AssertionError(e);
    }
  }

  void restart() {
    engine = start();
    settle();
  }

  @Override
  public RequestSettings<String> requestSettings() {
    EngineService.Runner<String> runner =
        (_, request, _, outcome) -> {
          attempted.add(request);
          service.accept(new Attempt(request, outcome));
          return () -> {};
        };
    return RequestSettings.<String>defaults()
        .withService("bank", new EngineService<>(LIMIT, TIMEOUT, runner));
  }

  @Override
  public void deliver(String from, String message, Sender<String> sender) {
    handle(message);
  }

  @Override
  public void onTimer(String key, Sender<String> sender) {
    handle(key);
  }

  @Override
  public void onRequest(String key, String request, Sender<String> sender) {
    handle(key);
  }

  private void handle(String cause) {
    if (fatal.contains(cause)) {
      throw new StackOverflowError(cause);
    } else if (rejected.contains(cause)) {
      throw new IllegalArgumentException(cause);
    }
    handled.add(cause);
  }

  void step() {
    try {
      engine.step(now, clock);
    } catch (StackOverflowError e) {
      stops++;
      try {
        engine.store().commitPoisonRecords(Objects.requireNonNull(progress.current()), "it fails");
      } catch (Store.StoreException failure) {
        throw new AssertionError(failure);
      }
      engine = start();
    }
  }

  /** Does everything that is due now. */
  void settle() {
    for (int steps = 0; engine.hasMail() || engine.nextStep() <= now; steps++) {
      if (steps == 10_000) {
        throw new AssertionError("the node never rests");
      }
      step();
    }
  }

  void advance(Duration time) {
    long end = now + time.toNanos();
    for (settle(); engine.nextStep() <= end; settle()) {
      now = engine.nextStep();
    }
    now = end;
  }

  <T extends @Nullable Object> T call(Function<NodeAccess<String, String>, T> action) {
    CompletableFuture<T> result = engine.call(Need.CURRENT_STATE, action);
    settle();
    return result.isDone() ? result.resultNow() : call(action); // The node has stopped meanwhile.
  }

  void run(Consumer<NodeAccess<String, String>> action) {
    call(access -> {
      action.accept(access);
      return true;
    });
  }

  /** Queues a client's request. The result completes when the node has accepted or refused it. */
  CompletableFuture<Boolean> request(String key, CompletableFuture<String> caller) {
    ClientRequest request = new ClientRequest(key);
    return engine.call(
        Need.LASTING_STATE,
        request,
        access -> {
          access.accept(request, "", caller);
          return true;
        });
  }

  void ask(String request) {
    run(access -> access.request("bank", request, request));
  }

  void setTimer(String key, long due) {
    run(access -> access.keyedState(DueTime.MAP, DueTime.class).put(key, new DueTime(due)));
  }

  SnapshotId snapshot() {
    List<SnapshotId> before = kept();
    run(access -> access.initiate("snapshot " + ++ids, World.LONG));
    return kept().stream().filter(id -> !before.contains(id)).max(Comparator.naturalOrder()).get();
  }

  List<SnapshotId> kept() {
    return call(access -> access.restorable().stream().map(each -> each.id()).toList());
  }

  void restore(SnapshotId snapshot) {
    engine.post(access -> access.restore("restore " + ++ids, snapshot, World.LONG));
    settle();
  }
}
