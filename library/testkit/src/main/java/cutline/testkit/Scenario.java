package cutline.testkit;

import cutline.api.Application;
import cutline.api.GlobalSnapshot;
import cutline.api.OutcomeUnknownException;
import cutline.api.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What {@link TestSystem#explore} runs for one seed. A run has three phases:
 *
 * <ol>
 *   <li>Your code sets up the {@link #system}, without faults.
 *   <li>The {@link #workload} runs amid delays, crashes, pauses, cut or stalled connections, and
 *       lost, late or doubled attempts and answers. Some of these outages outlast the timers that
 *       the program has set.
 *   <li>The nodes that are down restart, all other outages end, and the system gets {@linkplain
 *       #settleFor time to settle}.
 * </ol>
 *
 * <p>A seed doesn't try clocks that differ or are set back, full channels or disks, lost stores, or
 * two versions of your program side by side.
 *
 * <p>A rule is broken if it returns {@code false} or throws, so it may also use assertions.
 *
 * @param <S> the type of the applications' state
 * @param <M> the type of the applications' messages
 */
public final class Scenario<S, M> {

  record Rule<S, M>(String name, Predicate<GlobalSnapshot<S, M>> holds) {}

  private final TestSystem<S, M> system;
  final List<Rule<S, M>> always = new ArrayList<>();
  final List<Rule<S, M>> atEnd = new ArrayList<>();
  final List<TestNode<S, M, ?>> joiningNodes = new ArrayList<>();
  int requests;
  IntConsumer workload = request -> {};
  @Nullable Duration settlingTime;
  boolean restores;

  Scenario(TestSystem<S, M> system) {
    this.system = system;
  }

  /** Returns this seed's system, to which you add the nodes. */
  public TestSystem<S, M> system() {
    return system;
  }

  /**
   * Like {@link TestSystem#grow}, but the seed chooses a moment during the {@link #workload}, and
   * then restarts all nodes, in an order and with gaps of its choice. The new node is down until
   * then, and snapshots don't contain it. Every run grows, even a shortened one. If you call this
   * method several times, one rolling restart adds all those nodes.
   */
  public <A extends Application<S, M>> TestNode<S, M, A> grow(
      String name, Supplier<A> application) {
    var node = new TestNode<>(system.world, name, application, true);
    joiningNodes.add(node);
    return node;
  }

  /**
   * Sets the requests that clients make, at times that the seed chooses. While a failure is being
   * shortened, any request may be left out, so no rule should count on a particular one.
   *
   * @param requests how often to call {@code request}; at least once
   * @param request gets the request's number, from 0. It may end with a {@link RefusedException} or
   *     an {@link OutcomeUnknownException}, as real requests do when a node is down. Any other
   *     exception fails the test
   * @throws IllegalStateException if the scenario already has a workload
   */
  public void workload(int requests, IntConsumer request) {
    if (this.requests > 0) {
      throw new IllegalStateException("there is already a workload: let it make all requests");
    } else if (requests < 1) {
      throw new IllegalArgumentException("a workload needs at least one request, not " + requests);
    }
    this.requests = requests;
    this.workload = request;
  }

  /**
   * Adds a rule that must hold in every snapshot. It must look only at the snapshot, because the
   * nodes and your fakes have moved on by the time that it is checked.
   *
   * <p>A snapshot records its nodes at different times. So two of them may both seem to hold a
   * lease, although they never did at once. A rule about time must compare intervals that the nodes
   * have recorded.
   *
   * @param rule what must hold, in words for the failure's text
   */
  public void always(String rule, Predicate<GlobalSnapshot<S, M>> holds) {
    always.add(new Rule<>(rule, holds));
  }

  /**
   * Adds a rule that must hold once the system has settled. It may also look at your fakes.
   *
   * @param rule what must hold, in words for the failure's text
   */
  public void atEnd(String rule, Predicate<GlobalSnapshot<S, M>> holds) {
    atEnd.add(new Rule<>(rule, holds));
  }

  /**
   * Sets how long the program may need to finish its work after the last fault. Outages are of a
   * similar length, so they may not outlast a longer timer.
   *
   * <p>The default is three times the longest timer or {@link TestNode#runLater} delay, and at
   * least a minute. It is repeated up to ten times while few timers fire. Timers of more than 400
   * days don't count.
   *
   * @param time from zero to 1,200 days
   */
  public void settleFor(Duration time) {
    if (time.isNegative() || time.compareTo(Waits.MAX_SETTLING_TIME) > 0) {
      throw new IllegalArgumentException("the time must be from zero to 1,200 days, not " + time);
    }
    settlingTime = time;
  }

  /**
   * Adds restores of earlier snapshots to the faults. A restore doesn't undo what your fakes have
   * done, so rules that look at them must allow for what is {@linkplain TestNode#forgotten
   * forgotten}.
   */
  public void includeRestores() {
    restores = true;
  }
}
