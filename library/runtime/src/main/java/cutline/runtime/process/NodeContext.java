package cutline.runtime.process;

import cutline.core.Topology;
import cutline.runtime.NodeConfig;
import cutline.runtime.Progress;
import cutline.runtime.listener.NodeListener;
import cutline.runtime.listener.ProcessEvent;
import cutline.runtime.listener.ProcessObserver;
import cutline.runtime.listener.Warning;
import cutline.runtime.process.status.CallAdmission;
import cutline.runtime.process.status.Status;
import cutline.runtime.store.Store;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The objects that all parts of a process share. They last as long as the process.
 *
 * @param self the index of this process in the topology
 * @param nonce a random number that tells this run of the process from every other, even on a copy
 *     of the store
 * @param watcher a temporary second observer, which the bank sets while a controller follows it
 */
public record NodeContext<S, M>(
    NodeConfig config,
    int self,
    long nonce,
    NodeListener<S, M> listener,
    @Nullable ProcessObserver<S, M> observer,
    AtomicReference<@Nullable Consumer<ProcessEvent<S, M>>> watcher,
    Progress progress,
    BufferedStore store,
    Step step,
    Status status,
    CallAdmission admission,
    AfterCommit afterCommit) {

  /** Maximum timeout for a snapshot or restore, not counting the time added for message delays. */
  public static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  /** Creates the context of a process that starts at the time {@code now}. */
  public static <S, M> NodeContext<S, M> of(
      NodeConfig config, NodeListener<S, M> listener, Store store, long now) {
    Progress progress = listener.progress();
    Status status = new Status();
    return new NodeContext<>(
        config,
        config.topology().index(config.name()),
        config.random().getAsLong(),
        listener,
        listener.observer(),
        new AtomicReference<>(),
        progress,
        new BufferedStore(store, progress),
        new Step(now),
        status,
        new CallAdmission(status, store),
        new AfterCommit());
  }

  public void afterCommit(Runnable action) {
    afterCommit.add(action);
  }

  public void reportMembership(String sentence) {
    afterCommit.add(() -> listener.membershipChanged(sentence));
  }

  public void warn(Warning warning) {
    afterCommit.add(() -> listener.warning(warning));
  }

  /**
   * Extends a timeout by three times the largest message delay, because the marker to a member, the
   * marker back and the member's report can each be delayed.
   */
  public Duration totalTimeout(Duration timeout) {
    // Duration.multipliedBy would make the first snapshot wait for BigDecimal to initialize.
    Duration delay = config.largestDelay().get();
    return timeout.plus(delay).plus(delay).plus(delay);
  }

  public String name() {
    return config.name();
  }

  public Topology topology() {
    return config.topology();
  }
}
