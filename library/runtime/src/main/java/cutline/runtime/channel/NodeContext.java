package cutline.runtime.channel;

import cutline.core.Topology;
import cutline.runtime.EngineApplication;
import cutline.runtime.MessageCodec;
import cutline.runtime.NodeConfig;
import cutline.runtime.NodeListener;
import cutline.runtime.ProcessObserver;
import cutline.runtime.Progress;
import cutline.runtime.Sender;
import cutline.runtime.Warning;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Objects that all parts of a process share.
 *
 * @param self the index of this process in the topology
 * @param afterCommit actions to run after the next commit
 */
public record NodeContext<S, M>(
    NodeConfig config,
    int self,
    EngineApplication<S, M> application,
    MessageCodec<S, M> codec,
    Sender<M> sender,
    NodeListener<S, M> listener,
    @Nullable ProcessObserver<S, M> observer,
    Progress progress,
    BufferedStore store,
    List<Runnable> afterCommit) {

  /** Maximum timeout for a snapshot or restore, not counting the time added for message delays. */
  public static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  public void afterCommit(Runnable action) {
    afterCommit.add(action);
  }

  void reportMembership(String sentence) {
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
